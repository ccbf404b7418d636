using System.Text;
using FedActors.Seed.Page;

namespace FedActors.Seed.Tests.Page;

public sealed class PageBeatTests
{
    [Theory]
    [InlineData(10_000, 2000)]
    [InlineData(10_080, 1920)]
    [InlineData(11_400, 600)]
    [InlineData(11_998, 2002)]
    public void Whenever_a_page_asks_it_is_told_to_come_again_on_the_beat(long nowMillis, int waitMillis)
    {
        byte[] answer = PageBeat.AddTo("""{"seed":"one"}"""u8, DateTimeOffset.FromUnixTimeMilliseconds(nowMillis));
        Assert.Equal($$"""{"askInMillis":{{waitMillis}},"seed":"one"}""", Encoding.UTF8.GetString(answer));
    }
}
