using System.Diagnostics;
using System.Globalization;
using FedActors.Core.Identity;
using FedActors.Core.Rounds;
using FedActors.Storage;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests real processes of very different speeds, with the recommended settings for heterogeneous sites.</summary>
public sealed class SlowCentreClusterTests
{
    // An idle machine needs three rounds. On a busy machine every site is slow at times, so allow more.
    private const int RoundsMax = 60;

    private static readonly ClientId Slow = new(0);

    private static readonly string Run = $$"""
        include "{{Cluster.Root}}/hocon/heterogeneous.conf"
        name = unequal
        seed = 7
        run { rounds = 100000, cohort = 3, members-min = 3, deadline = 2 s, attempts-max = 100 }
        training { epochs = 3000, batch-size = 10, learning-rate = 0.01 }
        model { kind = mlp, hidden = [60] }
        data { source = blobs, centres = 3, blobs { features = 40, classes = 4, examples = 300, test-examples = 50 } }
        """;

    [Fact]
    public void A_centre_that_is_ten_times_slower_does_less_rather_than_nothing_and_it_counts()
    {
        using var cluster = new Cluster(Run);
        Site seed = cluster.Seed();
        HostProcess slow = cluster.NodeProcess(Slow.Value);
        slow.Until("connected");
        using Process brake = Brake(slow);
        cluster.Node(1);
        cluster.Node(2);
        seed.UntilRound(1);
        using FederationStore store = cluster.OpenStore();
        for (int round = 1; !HasCountedForLess([.. store.ReadEntries("unequal").Select(entry => entry.Open(store.Name))]); round++)
        {
            Assert.True(round < RoundsMax, $"In {RoundsMax} rounds the slow centre was never asked for less, or it never counted.");
            seed.UntilRound(round + 1);
        }
    }

    /// <summary>
    /// Whether the slow site got a smaller task in some round and its update for that round was counted, on time or late.
    /// </summary>
    private static bool HasCountedForLess(RoundRecord[] records)
    {
        RoundNumber[] lighter = [.. records.Where(record => record.Sized.Any(sized => record.Cohort[sized.Slot] == Slow)).Select(record => record.Round)];
        return records.Any(record => record.Accepted.Any(update => update.Client == Slow && lighter.Contains(update.TrainedFor)));
    }

    /// <summary>Throttles a process to a tenth of the time until it exits.</summary>
    private static Process Brake(HostProcess process) => Process.Start("sh", ["-c", string.Create(
        CultureInfo.InvariantCulture, $"while kill -STOP {process.Id} 2>/dev/null; do sleep 0.09; kill -CONT {process.Id} 2>/dev/null; sleep 0.01; done")]);
}
