using FedActors.Core.Randomness;
using FedActors.Core.Rounds;
using FedActors.Core.SecureAggregation;
using FedActors.Core.Strategies;
using FedActors.Simulation.Chaos;

namespace FedActors.Simulation.Tests.Scenarios;

/// <summary>Compares runs under <c>aggregation.encryption = auto</c> with the same runs without masks.</summary>
public sealed class DefaultMaskTests
{
    private const string Masked = "aggregation.encryption=auto";

    [Theory]
    [InlineData("speed = 1000", "run.deadline=auto")]
    [InlineData("speed = 1000", "training.clip-norm=10")]
    [InlineData("speed = 100", "run.deadline=2s")]
    [InlineData("speed = 1000, outages = [\"5s..\"]", "run.deadline=auto")]
    [InlineData("speed = 1000, outages = [\"5s..\"]", "training.automatic=true")]
    [InlineData("speed = 1000, joins = 6s", "run.deadline=auto")]
    public void Three_sites_train_through_a_straggler_a_dropout_or_a_join_as_well_as_without_masks(string machine, string setting)
    {
        string[] settings =
        [
            $"fleet.sites=[{{ name = a, {machine} }}, {{ name = b, speed = 1000 }}, {{ name = c, speed = 1000 }}]",
            "data.centres=3", "data.blobs.examples=2000", "partition.kind=iid", "run.rounds=12", setting,
        ];
        Played plain = Played.Of("fleet", settings), masked = Played.Of("fleet", [.. settings, Masked]);

        Assert.Equal(12, masked.Rows.Count);
        Assert.InRange(masked.Rows[^1].Loss!.Value / plain.Rows[^1].Loss!.Value, 0, 1.01);
        Assert.Equal(plain.Rows[^1].Counted, masked.Rows[^1].Counted);
    }

    [Fact]
    public void Small_cohorts_keep_every_invariant_under_random_faults()
    {
        var size = new WorldSize(CentresMax: 5, CentresMaxRarely: 5, 10, 20, FaultsMax: 10);
        IEnumerable<ChaosWorld> worlds = Enumerable.Range(1, 1000).Select(seed => ChaosWorld.Draw((ulong)seed, size))
            .Where(world => world is { Centres: >= 2, HasSlowTail: false, Cluster.Regions: 0 }).Select(Mask);

        ChaosVerdict[] verdicts = [.. worlds.Take(12).Select(world => ChaosRun.Of(world))];

        Assert.Equal(12, verdicts.Length);
        Assert.All(verdicts, verdict => Assert.Null(verdict.Violation));
    }

    private static ChaosWorld Mask(ChaosWorld world)
    {
        RunOptions drawn = world.Cluster.Run;
        var random = new SeededRandom(world.Seed, 0, 0, RandomPurpose.World);
        RunOptions run = RunDraws.Basic(random, drawn.Seed, world.Centres, hasSlowTail: false, drawn.Deadline) with
        {
            HeartbeatInterval = drawn.HeartbeatInterval, Late = LateUpdatePolicy.Refuse, OverSelection = 1,
            Population = world.Centres, UploadsMin = 2, Encryption = new SecAggOptions { FollowsQuorum = true },
        };
        return world with { Strategy = new FedAvg(), Cluster = world.Cluster with { Run = run } };
    }
}
