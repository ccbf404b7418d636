using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Policy;
using FedActors.Core.Protocol;
using FedActors.Core.Randomness;
using FedActors.Core.Rounds;
using FedActors.Core.SecureAggregation;
using FedActors.Simulation.Chaos;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Devices;

namespace FedActors.Simulation.Tests.Cluster;

/// <summary>Masked runs with one random seed, on sites that remember the earlier runs.</summary>
public sealed class RepeatedRunTests
{
    private const int Sites = 4, Rounds = 8, Eventful = 3;

    private readonly SiteMemory[] _memories = [.. Enumerable.Range(0, Sites).Select(_ => new SiteMemory(() => default))];
    private readonly List<Violation> _violations = [];
    private int _runs;
    private int _wraps;

    [Theory]
    [InlineData(null, 1)]
    [InlineData(null, 300)]
    [InlineData(10.0, 1)]
    public void Ten_identical_runs_give_one_model_even_if_a_sum_wraps(double? clip, double jump)
    {
        RunEnd[] ends = [.. Enumerable.Range(0, 10).Select(_ => Play(JumpBy(jump), clip))];

        Assert.Equal(RunEndReason.RoundsDone, Assert.Single(ends.Distinct()).Reason);
        Assert.Equal(jump > 1 ? 1 : 0, _wraps);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_model_that_rests_or_alternates_has_converged_in_every_run(double swing)
    {
        RunEnd[] ends = [.. Enumerable.Range(0, 3).Select(_ => Play(round => round % 2 == 0 ? swing : -swing, clip: 10))];

        Assert.Equal(RunEndReason.NoImprovement, Assert.Single(ends.Distinct()).Reason);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Leaders_that_die_during_a_repeated_sum_do_not_end_the_run(int deaths)
    {
        RunEnd end = Play(JumpBy(300), watch: run => run.MayPerform = (leader, effect) =>
        {
            if (effect is RoundEffect.Commit && _wraps > 0 && deaths > 0)
            {
                deaths--;
                run.Cluster.CrashSeed(leader.Seed.Host, TimeSpan.FromSeconds(1));
            }

            return leader.IsAlive;
        });

        Assert.Equal((RunEndReason.RoundsDone, 0), (end.Reason, deaths));
    }

    [Fact]
    public void A_site_that_is_lost_for_good_after_a_wrap_leaves_a_partial_model()
    {
        RunEnd end = Play(JumpBy(300), watch: run => run.Observed += (_, _, happened) =>
        {
            if (happened is RunEvent.RoundFailed { HasWrapped: true })
            {
                run.Cluster.YoungestOf(new ClientId(1))!.Crash();
            }
        });

        Assert.Equal((RunEndReason.UnmaskingsSpent, Eventful - 1), (end.Reason, end.CommittedRounds));
        Assert.Empty(_violations);
    }

    [Fact]
    public void A_third_different_sum_is_not_unmasked_and_chaos_would_demand_a_fault_for_it()
    {
        Assert.All((double[])[1, 1.1], jump => Assert.Equal(RunEndReason.RoundsDone, Play(JumpBy(jump)).Reason));
        List<ClientMessage> sent = [];

        RunEnd end = Play(JumpBy(1.2), watch: run => run.Speaks += (_, message) => sent.Add(message));

        Assert.Equal((RunEndReason.UnmaskingsSpent, Eventful - 1), (end.Reason, end.CommittedRounds));
        Assert.DoesNotContain(sent, each => each is ClientMessage.Secure { Key.Round.Value: Eventful, Ask: SecAggAsk.Reveal });
        Assert.Equal("partial-has-cause", Assert.Single(_violations).Invariant);
        Assert.Equal(RunEndReason.RoundsDone, Play(JumpBy(1.1)).Reason);
    }

    private static Func<int, double> JumpBy(double factor) => round => round == Eventful ? factor : 1;

    private RunEnd Play(Func<int, double> scaleIn, double? clip = null, Action<SimulatedRun>? watch = null)
    {
        ClusterOptions options = TestWorld.Options(Sites, Sites - 1, Rounds);
        RunOptions masked = options.Run with
        {
            RunId = $"try-{++_runs}", MembersMin = Sites, Population = Sites, AttemptsMax = 10,
            Encryption = new SecAggOptions { DropoutRate = 0 }, Local = new LocalTraining { ClipNorm = clip },
        };
        using var cluster = new SimulatedCluster(
            TestWorld.Task(Sites, 1024, _ => new Trainer(scaleIn)),
            options with { Run = masked, Devices = new DeviceOptions(), Agreements = ChaosWorld.Reused });
        SimulatedRun run = cluster.FirstRun;
        for (int site = 0; site < Sites; site++)
        {
            run.DiskOf(new ClientId(site)).Seen = _memories[site];
        }

        _ = new UnmaskingChecker(run, _violations.Add);
        run.Observed += (_, _, happened) => _wraps += happened is RunEvent.RoundFailed { HasWrapped: true } ? 1 : 0;
        watch?.Invoke(run);
        cluster.Start();
        cluster.Run(TimeSpan.FromHours(1));
        Assert.Null(cluster.Failure);
        return Assert.IsType<RunEnd>(run.End);
    }

    private sealed class Trainer(Func<int, double> scaleIn) : ITrainer
    {
        public long Examples => 64;

        public TrainingOutcome Train(
            TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
        {
            var random = new SeededRandom(task.RunSeed, 0, task.Client.Value, RandomPurpose.SyntheticUpdate);
            for (int i = 0; i < update.Length; i++)
            {
                update[i] = (float)(scaleIn(task.Round.Value) * (random.NextInt(65) - 32) / 1024);
            }

            return new TrainingOutcome.Trained(Examples, 1, null, null);
        }
    }
}
