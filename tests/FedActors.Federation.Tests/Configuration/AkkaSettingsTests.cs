using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Hocon;
using FedActors.Hocon.Values;

namespace FedActors.Federation.Tests.Configuration;

public sealed class AkkaSettingsTests
{
    [Fact]
    public void Any_setting_of_Akka_reaches_a_node_and_a_seed()
    {
        const string akka = "akka { loglevel = INFO, actor.ask-timeout = 5 s, cluster { gossip-interval = 1 s }, mine.wards = [a, b] }";
        const string json = """{"actor":{"ask-timeout":"5 s"},"cluster":{"gossip-interval":"1 s"},"loglevel":"INFO","mine":{"wards":["a","b"]}}""";
        Assert.Equal(json, Node(akka).Akka);
        Assert.Equal(json, TabularSettings.Reader.ReadSeed(new ConfigSection(HoconDocument.ParseText(akka, "seed.conf"))).Akka);
        Assert.Equal("{}", Node("").Akka);
    }

    [Theory]
    [InlineData("actor { serializers.mine = \"X, Y\" }", "akka.actor.serializers", "akka.WithMessages")]
    [InlineData("actor.provider = remote", "akka.actor.provider", "only over the connection")]
    [InlineData("cluster.roles = [seed]", "akka.cluster.roles", "certificate")]
    [InlineData("cluster.seed-nodes = []", "akka.cluster.seed-nodes", "the seed nodes manage")]
    public void What_trust_rests_on_is_refused_with_the_reason_and_the_place(string setting, string path, string reason)
    {
        HoconException error = Assert.Throws<HoconException>(() => Node($"akka {{\n {setting}\n}}"));
        Assert.Contains(path, error.Message, StringComparison.Ordinal);
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
        Assert.Contains("node.conf:3", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_value_in_the_place_of_the_section_is_refused() =>
        Assert.Contains("section in braces", Assert.Throws<HoconException>(() => Node("akka = on")).Message, StringComparison.Ordinal);

    private static NodeOptions Node(string text) =>
        TabularSettings.Reader.ReadNode(new ConfigSection(HoconDocument.ParseText($"node.seeds = [\"https://seed.example:7443\"]\n{text}", "node.conf")));
}
