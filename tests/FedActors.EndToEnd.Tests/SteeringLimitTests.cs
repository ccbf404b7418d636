using static FedActors.EndToEnd.Tests.StandingCluster;

namespace FedActors.EndToEnd.Tests;

/// <summary>Changes to a run that the seed node refuses. One of the four sites approves each run by hand.</summary>
public sealed class SteeringLimitTests(SharedCluster shared) : IClassFixture<SharedCluster>, IDisposable
{
    private const string Endless =
        $"{Training}, run {{ rounds = 100000, cohort = all, members-min = 4, uploads-min = 3, deadline = auto }}";

    private readonly StandingCluster _cluster = shared.Open(sites: 4, cluster =>
    {
        cluster.Seed();
        cluster.Node(0, Manual, Cluster.Paced);
        cluster.Node(1);
        cluster.Node(2);
        cluster.Node(3);
    });

    public void Dispose() => _cluster.Cluster.ShowLog();

    [Theory]
    [InlineData("masked", "aggregation.encryption = secagg, training.clip-norm = 1", "aggregation.encryption")]
    [InlineData("default", "", "approval of node-0")]
    public void Steering_cannot_lower_a_quorum_that_masks_or_an_approval_rely_on(string run, string settings, string reason)
    {
        Assert.Equal(0, _cluster.Start(run, $"{Endless}\n{settings}").Code);
        _cluster.Decide(0, "approve", run);
        Until("a round", () => _cluster.Status(run).GetProperty("committed").GetInt32() > 0);

        Assert.Contains(reason, _cluster.Try("steer", "--run", run, "--uploads-min", "2").Errors);
        Assert.Equal("", Text(_cluster.Status(run), "steering"));

        _cluster.Ask("stop", "--run", run, "--yes");
        _cluster.Await(run, "stopped");
    }
}
