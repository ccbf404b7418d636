using FedActors.Core;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Queries;
using FedActors.Core.Randomness;
using FedActors.Core.Rounds;
using FedActors.Simulation.Chaos;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Faults;
using FedActors.Simulation.Scenarios;
using FedActors.Simulation.Store;
using FedActors.Simulation.Workloads;
using static FedActors.Simulation.Tests.Cluster.NthEffectTests;

namespace FedActors.Simulation.Tests.Cluster;

public sealed class ComputationWorldTests
{
    private const int Sites = 4, Rounds = 3;

    private static readonly ChaosComputation Hashing = new(Rounds);
    private static readonly string[] Names = ["basel", "cleveland", "hungary", "zurich"];

    private readonly List<RunEvent> _events = [];

    [Theory]
    [InlineData(false, Moment.BeforeEffect, 1, 50)]
    [InlineData(false, Moment.AnswerLost, 3, 12)]
    [InlineData(true, Moment.BeforeEffect, 1, 50)]
    [InlineData(true, Moment.AfterEffect, 3, 50)]
    [InlineData(true, Moment.AnswerLost, 3, 12)]
    public void Leader_killed_at_any_step_gives_the_same_result(bool isMasked, Moment moment, int seeds, int stepsMin)
    {
        int deaths = 0;
        for (int left = 0; left <= 0; deaths++)
        {
            left = deaths + 1;
            using var cluster = new SimulatedCluster(Hashing.Among(Sites, isMasked).ToTask(), World() with
            {
                Seeds = seeds,
                Store = new SimulatedStoreOptions { Latency = TimeSpan.FromMilliseconds(seeds == 1 ? 0 : 2) },
            });
            cluster.FirstRun.MayPerform = (process, _) => Lives(process, Moment.BeforeEffect);
            cluster.FirstRun.MayGoOn = (process, _) => Lives(process, Moment.AfterEffect);
            cluster.StoreAnswers = (seed, _) => Lives(seed.Lanes[0].Aggregator, Moment.AnswerLost);

            Assert.Equal((deaths, ""), (deaths, string.Join("; ", TestWorld.Violations(cluster))));
            Assert.Equal(Hashing.Expected(Sites)[^1], QueryOutcome.Of(cluster.FirstRun.End!, cluster.FirstRun.Models).Result);

            bool Lives(AggregatorProcess? process, Moment at)
            {
                if (at == moment && --left == 0)
                {
                    cluster.CrashSeed(process!.Seed.Host, TimeSpan.FromSeconds(1));
                }

                return process is { IsAlive: true };
            }
        }

        Assert.InRange(deaths, stepsMin, 1000);
    }

    [Fact]
    public void Keys_are_agreed_in_the_first_round_only()
    {
        using var cluster = new SimulatedCluster(new ChaosComputation(20).Among(Sites, isMasked: true).ToTask(), World());
        List<ClientMessage> sent = [];
        cluster.FirstRun.Speaks = (_, message) => sent.Add(message);

        Assert.Empty(TestWorld.Violations(cluster));
        Assert.Equal([1], sent.OfType<ClientMessage.Secure>().Select(list => list.Key.Round.Value).Distinct());
        Assert.Equal(20 * Sites, sent.OfType<ClientMessage.TrainTask>().Count());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Run_waits_for_a_site_that_vanishes_for_hours_and_names_it(bool isMasked)
    {
        QueryOutcome outcome = Play(Hashing.Among(Sites, isMasked), World(TestWorld.At(0.5, FaultKind.CentreCrash, 2, duration: 7200)));

        Assert.Equal(Hashing.Expected(Sites)[^1], outcome.Result);
        Assert.Equal([new ClientId(2)], Assert.Single(_events.OfType<RunEvent.WaitingForMembers>()).Missing!);
    }

    [Fact]
    public void Site_that_is_slower_than_the_deadline_is_named_and_waited_for()
    {
        QueryOutcome outcome = Play(Hashing.Among(Sites, isMasked: true) with { RowsOf = site => site.Value == 1 ? 10_000 : 10 }, World());

        Assert.Equal(Hashing.Expected(Sites)[^1], outcome.Result);
        Assert.Empty(_events.OfType<RunEvent.RoundFailed>());
        Assert.Equal([1, 1, 1], _events.OfType<RunEvent.WaitingForMembers>().Select(waiting => Assert.Single(waiting.Missing!).Value));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Refusal_ends_the_run_with_the_sites_and_their_reason(bool isMasked)
    {
        SimulatedComputation all = Hashing.Among(Sites, isMasked);

        QueryOutcome outcome = Play(all with { Names = Names, AnswererOf = site => site.Value % 2 == 0 ? all.AnswererOf(site) : new Refusing() }, World());

        Assert.Equal((RunEndReason.Failed, null), (outcome.End.Reason, outcome.Result));
        Assert.Equal("cleveland, zurich refused the query of round 1: too few rows", outcome.End.Detail);
    }

    [Fact]
    public void Data_that_do_not_allow_the_computation_fail_the_run_at_once()
    {
        QueryOutcome outcome = Play(Hashing.Among(Sites, isMasked: true) with { Source = new Unfit() }, World());

        Assert.Equal((RunEndReason.Failed, "glm: the outcome is constant."), (outcome.End.Reason, outcome.End.Detail));
        Assert.Single(_events.OfType<RunEvent.RoundStarted>());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Regions_give_the_result_of_one_level_whatever_fails_on_either(bool isMasked)
    {
        const int sites = 10, regions = 3;
        FaultKind[] kinds = [.. Enum.GetValues<FaultKind>().Where(kind => !kind.StrikesRun() && kind is not (FaultKind.CentrePoison or FaultKind.CentreTwin))];
        for (ulong world = 0; world < 15; world++)
        {
            var random = new SeededRandom(world, 0, 0, RandomPurpose.Faults);
            Fault[] faults = [.. Enumerable.Range(0, world == 0 ? 0 : 10).Select(_ =>
            {
                (FaultKind kind, int struck) = (kinds[random.NextInt(kinds.Length)], random.NextInt(regions + 1));
                Fault fault = TestWorld.At(8 * random.NextDouble(), kind, random.NextInt(kind.StrikesSeed() ? 2 : sites), 0.2 + (3 * random.NextDouble()));
                return fault with { Region = struck < regions ? struck : null };
            })];

            QueryOutcome outcome = Play(Hashing.Among(sites, isMasked), TestWorld.Options(sites, sites, 1, faults) with { Regions = regions, Seeds = 2 });

            Assert.True(outcome.Result?.SequenceEqual(Hashing.Expected(sites)[^1]) == true, $"world {world}: {outcome.End}");
        }
    }

    [Fact]
    public void Refusal_within_a_region_reaches_the_run_above()
    {
        SimulatedComputation all = Hashing.Among(Sites, isMasked: false) with { Names = ["north", "south"] };

        QueryOutcome outcome = Play(all with { AnswererOf = site => site.Value < 3 ? all.AnswererOf(site) : new Refusing() }, World() with { Regions = 2 });

        Assert.Equal("south refused the query of round 1: client-3 refused the query of round 1: too few rows", outcome.End.Detail);
    }

    [Fact]
    public void Regions_too_small_for_masks_are_refused_before_anything_runs() => Assert.Contains(
        "4 sites in 2 regions", Assert.Throws<MalformedInputException>(() => Play(Hashing.Among(Sites, true), World() with { Regions = 2 })).Message);

    private static ClusterOptions World(params Fault[] faults) => TestWorld.Options(Sites, Sites, rounds: 1, faults);

    private QueryOutcome Play(SimulatedComputation computation, ClusterOptions world) =>
        SimulatedQueries.Run(world, computation, (_, happened) => _events.Add(happened), CancellationToken.None).Outcome;

    private sealed class Refusing : IQueryAnswerer
    {
        public long[] Answer(ReadOnlyMemory<byte> query, CancellationToken cancellation) => throw new QueryRefusedException("too few rows");
    }

    private sealed class Unfit : IQuerySource
    {
        public byte[] Start() => Hashing.Start();

        public Query? Ask(ReadOnlyMemory<byte> state) => Hashing.Ask(state);

        public byte[] Update(ReadOnlyMemory<byte> state, ReadOnlyMemory<long> total) =>
            throw new MalformedInputException("glm", "the outcome is constant.");

        public byte[] Finish(ReadOnlyMemory<byte> state) => [];
    }
}
