using FedActors.Network.Admin;
using FedActors.Network.Client;
using FedActors.Network.Server;
using FedActors.Network.Wire;

namespace FedActors.Network.Tests.Server;

public sealed class ProtocolGateTests
{
    private static readonly string[] Routes = [AdminPaths.Brief, WirePaths.ConcurrentRuns, WirePaths.Cluster];

    [Theory]
    [InlineData(1)]
    [InlineData(ProtocolVersion.Current - 1)]
    public async Task An_older_node_gets_no_session_and_is_told_to_upgrade(int newest)
    {
        await using SeedFixture seed = await SeedFixture.Start();
        using TestSocket node = await seed.Dial();

        await node.Open(Guid.NewGuid(), [.. Enumerable.Range(1, newest)]);

        Refusal refusal = await node.Refusal();
        Assert.Equal(Reasons.UnsupportedVersion, refusal.Reason);
        Assert.Contains("Upgrade the node", refusal.Detail, StringComparison.Ordinal);
        Assert.Equal(0, seed.Sessions.Count);
        Assert.Equal("hospital-a", Assert.Single(seed.Presence.Outdated).Site.Name);
    }

    [Theory]
    [InlineData("")]
    [InlineData("?protocol=9")]
    [InlineData("?protocol=ten")]
    public async Task An_older_node_learns_of_no_run_counts_as_absent_and_is_logged_once(string query)
    {
        await using SeedFixture seed = await SeedFixture.Start(view: new EmptyView());
        using HttpClient http = seed.Http();

        foreach (string route in Routes)
        {
            Problem problem = await (await http.Get(route + query)).Problem();
            Assert.Equal(Reasons.UnsupportedVersion, problem.Reason);
            Assert.Contains("Upgrade the node", problem.Detail, StringComparison.Ordinal);
        }

        Assert.Empty(seed.Presence.All);
        Assert.Equal("hospital-a", Assert.Single(seed.Presence.Outdated).Site.Name);
        Assert.Matches("^Warning: .*hospital-a.*Upgrade the node", Assert.Single(seed.Log.Lines));
    }

    [Fact]
    public async Task An_upgraded_node_is_admitted_and_no_longer_named()
    {
        await using SeedFixture seed = await SeedFixture.Start(view: new EmptyView());
        using HttpClient http = seed.Http();
        await http.Get($"{AdminPaths.Brief}?protocol=9");

        HttpResponseMessage answer = await http.Get($"{AdminPaths.Brief}?protocol={ProtocolVersion.Current}");
        using TestSocket node = await seed.Join();

        Assert.True(answer.IsSuccessStatusCode);
        Assert.Empty(seed.Presence.Outdated);
        Assert.True(Assert.Single(seed.Presence.Nodes).IsConnected);
        Assert.Null(seed.Sessions.RefusedOf(node.Welcome!.Client).Last);
    }

    [Fact]
    public async Task A_newer_node_is_told_that_the_seed_nodes_need_the_upgrade()
    {
        await using SeedFixture seed = await SeedFixture.Start();
        using TestSocket node = await seed.Dial();

        await node.Open(Guid.NewGuid(), ProtocolVersion.Current + 1, ProtocolVersion.Current + 2);

        Assert.Contains("Upgrade the seed nodes", (await node.Refusal()).Detail, StringComparison.Ordinal);
        Assert.Empty(seed.Presence.Outdated);
    }
}
