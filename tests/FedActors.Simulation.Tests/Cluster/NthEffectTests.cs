using FedActors.Core.Leadership;
using FedActors.Core.Privacy;
using FedActors.Core.Rounds;
using FedActors.Core.SecureAggregation;
using FedActors.Security.Keys;
using FedActors.Simulation.Chaos;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Store;

namespace FedActors.Simulation.Tests.Cluster;

/// <summary>
/// Crashes the leader at its nth effect, for every n of a small run: before the effect, after it, or while the store's nth
/// reply is in flight. After a restart or failover, every round must be committed exactly once and the model must equal that of
/// a run without faults.
/// </summary>
public sealed class NthEffectTests
{
    private const int Centres = 4, Rounds = 3, EffectsMax = 1000;

    // The runs share their key pairs, as chaos worlds do. A site has enough of them to use none twice in one run.
    private static readonly KnownAgreements Agreements = new(keysPerCentre: 64);

    /// <summary>The point at which the seed node crashes.</summary>
    public enum Moment
    {
        /// <summary>Before its nth effect.</summary>
        BeforeEffect,

        /// <summary>After its nth effect.</summary>
        AfterEffect,

        /// <summary>After the store has executed its nth request, but before the reply arrives.</summary>
        AnswerLost,
    }

    /// <summary>The privacy guarantee of the rounds.</summary>
    public enum Promise
    {
        /// <summary>None: the exact mean of plain updates.</summary>
        Nothing,

        /// <summary>The exact mean of masked updates.</summary>
        Masks,

        /// <summary>Differential privacy, with noise that is recorded in a ledger.</summary>
        Noise,
    }

    [Theory]
    [InlineData(Promise.Nothing, Moment.BeforeEffect, 1, 50)]
    [InlineData(Promise.Nothing, Moment.AfterEffect, 1, 50)]
    [InlineData(Promise.Nothing, Moment.AnswerLost, 1, 9)]
    [InlineData(Promise.Nothing, Moment.BeforeEffect, 3, 50)]
    [InlineData(Promise.Nothing, Moment.AfterEffect, 3, 50)]
    [InlineData(Promise.Nothing, Moment.AnswerLost, 3, 9)]
    [InlineData(Promise.Masks, Moment.BeforeEffect, 1, 150)]
    [InlineData(Promise.Masks, Moment.AfterEffect, 3, 150)]
    [InlineData(Promise.Noise, Moment.BeforeEffect, 1, 50)]
    [InlineData(Promise.Noise, Moment.AnswerLost, 3, 12)]
    public void Death_at_any_effect_leaves_every_round_committed_once_and_the_model_as_it_would_have_been(Promise promise, Moment moment, int seeds, int atLeast)
    {
        SimulatedCluster undisturbed = Play(promise, seeds, moment, int.MaxValue, out bool died);
        Assert.False(died);
        for (int n = 1; n < EffectsMax; n++)
        {
            SimulatedCluster cluster = Play(promise, seeds, moment, n, out died);
            Assert.True(cluster.FirstRun.End?.Reason == RunEndReason.RoundsDone, $"death {n}: the run ended with {cluster.FirstRun.End?.Detail ?? "nothing"}");
            IReadOnlyList<RoundRecord> disk = cluster.FirstRun.Journal.ReadDisk();
            Assert.Equal((n, "1 2 3"), (n, string.Join(' ', disk.Select(record => record.Round.Value))));
            if (promise != Promise.Noise)
            {
                // Noise differs between runs, so models are compared only without it.
                Assert.Equal((n, undisturbed.FirstRun.End!.Model), (n, cluster.FirstRun.End!.Model));
            }

            if (!died)
            {
                Assert.InRange(n, atLeast, EffectsMax);
                return;
            }

            // After a crash that follows the last commit, the next leader ends the run. Only a crash during the ending needs no
            // new leader.
            Assert.True(cluster.FirstRun.Leader!.Number >= 2 || cluster.FirstRun.Leader.Machine.End is not null, $"death {n}: nobody took over");
        }

        Assert.Fail($"the run still had effects after {EffectsMax}");
    }

    private static ClusterOptions Options(Promise promise)
    {
        ClusterOptions options = TestWorld.Options(Centres, Centres, Rounds);
        return options with { Run = Keeping(promise, options.Run), Agreements = Agreements };
    }

    private static RunOptions Keeping(Promise promise, RunOptions run) => promise switch
    {
        Promise.Masks => run with { Local = run.Local with { ClipNorm = 1 }, Encryption = new SecAggOptions { DropoutRate = 0.25, CorruptionRate = 0 } },
        Promise.Noise => run with
        {
            Privacy = new ClientPrivacy { PopulationSize = Centres, NoiseMultiplier = 1, EpsilonMax = 1e6, Delta = 0.1, Accountant = AccountantKind.Rdp },
        },
        _ => run,
    };

    private static SimulatedCluster Play(Promise promise, int seeds, Moment moment, int n, out bool died)
    {
        using var cluster = new SimulatedCluster(TestWorld.Task(Centres), Options(promise) with
        {
            Seeds = seeds,
            Store = new SimulatedStoreOptions { Latency = TimeSpan.FromMilliseconds(seeds == 1 ? 0 : 2) },
            Leadership = new LeadershipOptions(),
        });
        int left = n;
        cluster.FirstRun.MayPerform = (process, _) => Lives(process, Moment.BeforeEffect);
        cluster.FirstRun.MayGoOn = (process, _) => Lives(process, Moment.AfterEffect);
        cluster.StoreAnswers = (seed, _) => Lives(seed.Lanes[0].Aggregator, Moment.AnswerLost);
        List<Violation> found = TestWorld.Violations(cluster);
        Assert.True(found.Count == 0, $"death {n}: {string.Join("; ", found)}");
        died = left <= 0;
        return cluster;

        bool Lives(AggregatorProcess? process, Moment at)
        {
            if (at == moment && --left == 0)
            {
                cluster.CrashSeed(process!.Seed.Host, TimeSpan.FromSeconds(1));
            }

            return process is { IsAlive: true };
        }
    }
}
