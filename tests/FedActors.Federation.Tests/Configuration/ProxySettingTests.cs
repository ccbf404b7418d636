using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Tabular;
using FedActors.Hocon.Values;

namespace FedActors.Federation.Tests.Configuration;

public sealed class ProxySettingTests
{
    [Fact]
    public void A_login_may_have_a_domain_and_an_at_sign() =>
        Assert.Equal(@"http://corp\anna:p@ss@proxy:3128", Read(@"node.proxy=""http://corp\\anna:p@ss@proxy:3128""").Proxy);

    [Theory]
    [InlineData("node.proxy=\"http://anna:hunter2@proxy:port\"")]
    [InlineData("node.proxy=http://anna:hunter2@proxy:3128")]
    [InlineData("node.proxy=\"http://proxy:3128:anna:hunter2\"")]
    [InlineData("node.prxy=\"http://anna:hunter2@proxy:3128\"")]
    public void A_refusal_does_not_quote_the_password(string setting) =>
        Assert.DoesNotContain("hunter2", Assert.Throws<HoconException>(() => Read(setting)).Message);

    private static NodeOptions Read(string setting) =>
        TabularSettings.Reader.ReadNode(ConfigurationLoader.Parse("node.seeds = [\"https://localhost:1\"]", "node.conf", [setting]));
}
