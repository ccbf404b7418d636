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
        byte[] answer = new PageBeat().AddTo("""{"seed":"one"}"""u8, DateTimeOffset.FromUnixTimeMilliseconds(nowMillis));
        Assert.Equal($$"""{"askInMillis":{{waitMillis}},"seed":"one"}""", Encoding.UTF8.GetString(answer));
    }

    [Theory]
    [InlineData(10, 2000)]
    [InlineData(100, 4000)]
    public void A_crowd_of_pages_asks_half_as_often_until_it_is_gone(int pages, int everyMillis)
    {
        var beat = new PageBeat();
        long now = 1_000_000;
        for (int beats = 0; beats < 5; beats++)
        {
            now += Ask(pages);
        }

        Assert.Equal(everyMillis, Ask(pages));
        now += everyMillis;
        now += Ask(1);
        Assert.Equal(2000, Ask(1));

        int Ask(int count) => Enumerable.Range(0, count).Select(_ => beat.AddTo("{\"heard\":1}"u8, DateTimeOffset.FromUnixTimeMilliseconds(now)))
            .Select(answer => System.Text.Json.JsonDocument.Parse(answer).RootElement.GetProperty("askInMillis").GetInt32()).Distinct().Single();
    }
}
