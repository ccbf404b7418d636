using System.Text.Json;
using static FedActors.EndToEnd.Tests.StandingCluster;

namespace FedActors.EndToEnd.Tests;

/// <summary>Real nodes that are never online together, and that restart for each shift.</summary>
public sealed class ShiftClusterTests
{
    [Fact]
    public void A_regression_is_finished_by_one_site_at_a_time()
    {
        using var cluster = new StandingCluster(sites: 2);
        cluster.Seed();
        Assert.Equal(0, cluster.Start("glm", "analysis { kind = glm, family = gaussian, formula = \"pressure ~ age\" }").Code);
        for (int shift = 0; Text(cluster.Status("glm"), "outcome") == ""; shift++)
        {
            Assert.InRange(shift, 0, 12);
            Site node = cluster.Node(shift % 2);
            Until("the site's answer", () => HasAnswered(cluster.Status("glm"), shift));
            Stop(node);
        }

        cluster.Await("glm", "finished");

        // The first shift describes its table. Each later one completes a query, if one is open, and answers the next.
        static bool HasAnswered(JsonElement run, int shift) => Text(run, "outcome") != "" || (shift == 0
            ? Text(run, "detail").StartsWith("waiting for node-1,", StringComparison.Ordinal)
            : Text(run, "committed") == $"{shift - 1}" && Text(run, "round") != ""
                && Text(run.GetProperty("round"), "counted") == "1");
    }

    [Fact]
    public void Training_waits_for_the_next_shift_across_a_restart_of_the_seed_node()
    {
        using var cluster = new StandingCluster(sites: 4);
        Site seed = cluster.Seed();
        Assert.Equal(0, cluster.Try("start", "--label", "died", "--model", "softmax", "--set", "name=shifts").Code);
        Site[] day = [cluster.Node(0), cluster.Node(1)];
        AwaitDetail("2 of 4 have done so");
        Array.ForEach(day, Stop);

        Site[] night = [cluster.Node(2), cluster.Node(3)];
        AwaitDetail("2 of 4 sites have had their turn");
        Array.ForEach(night, Stop);
        Stop(seed);
        cluster.Seed();
        AwaitDetail("have had their turn. It is waiting for node-0, node-1");
        int before = cluster.Status("shifts").GetProperty("committed").GetInt32();

        cluster.Node(0);
        cluster.Node(1);
        Assert.InRange(cluster.Await("shifts", "finished").GetProperty("committed").GetInt32(), before + 10, 1000);

        void AwaitDetail(string text) =>
            Until(text, () => Text(cluster.Status("shifts"), "detail").Contains(text, StringComparison.Ordinal));
    }
}
