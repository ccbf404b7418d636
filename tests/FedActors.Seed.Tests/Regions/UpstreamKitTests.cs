using FedActors.Configuration;
using FedActors.Core;
using FedActors.Seed.Regions;
using Shared;

namespace FedActors.Seed.Tests.Regions;

public sealed class UpstreamKitTests : IDisposable
{
    private readonly TestFederation _above = new("above");

    public void Dispose() => _above.Dispose();

    [Fact]
    public void A_region_has_the_kit_of_a_node_above()
    {
        Assert.Equal("north", UpstreamKit.Open(Options(_above.Node("north")))!.Identity.Name);
        Assert.Null(UpstreamKit.Open(Options("nowhere") with { Upstream = [] }));
    }

    [Fact]
    public void Whoever_lacks_it_is_told_who_makes_it_and_where_it_goes()
    {
        string place = Path.Combine(_above.Path, "upstream");
        string missing = Assert.Throws<MalformedInputException>(() => UpstreamKit.Open(Options(place))).Message;
        Assert.Contains(place, missing, StringComparison.Ordinal);
        Assert.Contains("provision issue --ca ca --role node --name NAME-OF-THE-REGION --seed https://above.example:7443", missing, StringComparison.Ordinal);

        string wrong = Assert.Throws<MalformedInputException>(() => UpstreamKit.Open(Options(_above.Seed()))).Message;
        Assert.Contains("--role node", wrong, StringComparison.Ordinal);
    }

    private static SeedOptions Options(string kit) => SeedSettings.Defaults with { Upstream = ["https://above.example:7443"], UpstreamKit = kit };
}
