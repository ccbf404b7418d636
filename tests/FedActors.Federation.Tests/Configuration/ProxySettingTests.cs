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
    [InlineData("node.prxy=\"http://anna:x\\yhunter2@proxy:3128\"")]
    [InlineData("node.prxy=\"http://anna:x\",hunter2}@proxy:3128\"")]
    [InlineData("node.seeds=[\"wss://anna:a/hunter2@seed\"]")]
    [InlineData("node.seeds=\"wss://anna:hunter2@seed\"")]
    [InlineData("data.sql.connection=Host=db;Password=hunter2")]
    [InlineData("data.sql.conection=\"Host=db;Pwd=a;hunter2\"")]
    public void A_refusal_does_not_quote_the_password(string setting) =>
        Assert.DoesNotContain("hunter2", Assert.Throws<HoconException>(() => Read(setting)).Message);

    [Fact]
    public void A_backslash_in_a_file_does_not_show_the_password() => Assert.Matches(
        "^node.conf:2:[0-9]+: found an error in a line that may hold a password, so no part of it is shown",
        Assert.Throws<HoconException>(
            () => ConfigurationLoader.Parse("a = 1\nnode.proxy = \"http://corp\\anna:hunter2@proxy\"", "node.conf", [])).Message);

    private static NodeOptions Read(string setting) =>
        TabularSettings.Reader.ReadNode(ConfigurationLoader.Parse("node.seeds = [\"https://localhost:1\"]", "node.conf", [setting]));
}
