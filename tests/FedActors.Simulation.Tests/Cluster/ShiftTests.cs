using FedActors.Core.Queries;
using FedActors.Core.Randomness;
using FedActors.Core.Rounds;
using FedActors.Simulation.Chaos;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Devices;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Cluster;

/// <summary>Runs whose sites are never online together.</summary>
public sealed class ShiftTests : IDisposable
{
    private const int ShiftSeconds = 600;

    private const string FromInit = """
        data { source = blobs, blobs { classes = 3, features = 4, examples = 200, test-examples = 50 } }
        run { members-min = 4, uploads-min = 3, shift-min = 1, cohort = all, deadline = auto, wait-max = 45 min }
        model.kind = softmax, training.automatic = true, threads = 1
        """;

    private const string SixMasked = "aggregation.encryption = secagg-plus, run { rounds = 6, members-min = 6, uploads-min = 4 }";

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void A_computation_is_exact_if_one_site_at_a_time_is_online_for_any_time()
    {
        var computation = new ChaosComputation(4);
        for (ulong seed = 0; seed < 25; seed++)
        {
            var random = new SeededRandom(seed, 0, 0, RandomPurpose.Faults);
            int sites = 2 + random.NextInt(3);
            List<AvailabilityChange> trace = [.. Enumerable.Range(0, sites).Select(site => Change(0, site, isUp: false))];
            for (int turn = 1; turn < 300; turn++)
            {
                int site = random.NextInt(sites);
                trace.Add(Change(10 * turn, site, isUp: true));
                trace.Add(Change((10 * turn) + 0.1 + (5 * random.NextDouble()), site, isUp: false));
            }

            ClusterOptions world = TestWorld.Options(sites, sites, rounds: 1);
            world = world with { Devices = world.Devices with { Availability = AvailabilityKind.Trace, Trace = trace } };
            QueryOutcome outcome = SimulatedQueries.Run(
                world, computation.Among(sites, isMasked: false), null, TestContext.Current.CancellationToken).Outcome;

            Assert.True(outcome.Result?.SequenceEqual(computation.Expected(sites)[^1]) == true, $"seed {seed}: {outcome.End}");
        }

        static AvailabilityChange Change(double seconds, int site, bool isUp) => new(TimeSpan.FromSeconds(seconds), site, isUp);
    }

    [Theory]
    [InlineData("01 23 01", "", "23 01")]
    [InlineData("0 123 0", "", "123 0")]
    [InlineData("0 1 2 3 0 1 2", "", "3 0 1 2")]
    [InlineData("01 23", "run { members-min = 2, uploads-min = 2, shift-min = 2 }", "01 23")]
    [InlineData("01 23 01", "faults.script = [{ at = 1150 s, kind = cold-start, duration = 5 s }]", "23 01")]
    [InlineData("012 345 012", SixMasked + ", run { uploads-min = 3, shift-min = 3 }, aggregation.dropout-rate = 0", "345 012")]
    [InlineData("01 23 01", "aggregation.encryption = auto", "23 01")]
    public void Training_gives_every_shift_a_turn_before_it_ends(string shifts, string settings, string cohorts)
    {
        (RunEnd end, string[] rounds) = Play(shifts, settings);

        Assert.Contains(end.Reason, new[] { RunEndReason.NoImprovement, RunEndReason.RoundsDone });
        Assert.Equal(cohorts, string.Join(' ', rounds.Distinct()));
    }

    [Fact]
    public void Stated_rounds_are_shared_among_the_shifts() =>
        Assert.Equal(["23", "23", "23", "01", "01", "01"], Play("01 23 01", "run.rounds = 6").Rounds);

    [Fact]
    public void Shifts_that_begin_during_a_run_commit_rounds_too() => Assert.Equal(
        ["0123", "23", "01"], Play("0123 01 23 01", "run.rounds = 150, devices.compute.median = 15").Rounds
            .Where(sites => sites.Length != 3).Distinct());

    [Fact]
    public void A_shift_that_does_not_return_leaves_a_partial_result()
    {
        (RunEnd end, string[] rounds) = Play("01 23", "run.rounds = 6");

        Assert.Equal((RunEndReason.WaitExpired, 3), (end.Reason, rounds.Length));
    }

    [Fact]
    public void Sites_that_only_leave_never_lower_the_quorum()
    {
        (RunEnd end, string[] rounds) = Play("0123 01", "run.rounds = 150, devices.compute.median = 15");

        Assert.Equal(RunEndReason.WaitExpired, end.Reason);
        Assert.All(rounds, sites => Assert.InRange(sites.Length, 3, 4));
    }

    [Theory]
    [InlineData("0123", "")]
    [InlineData("0123 012", "run.rounds = 100, devices.compute.median = 15")]
    [InlineData("012 012 012 0123", "run.members-min = 3")]
    public void The_setting_changes_nothing_without_shifts(string presence, string settings) =>
        Assert.Equal(Play(presence, $"{settings}\nrun.shift-min = null").End, Play(presence, settings).End);

    [Theory]
    [InlineData("01 23 01", "run.shift-min = 3", "run.wait-max")]
    [InlineData("01 23 01", "aggregation { encryption = secagg-plus, dropout-rate = 0 }", "needs 3 sites online together")]
    [InlineData("012 345 012", SixMasked, "run.uploads-min = 3, run.shift-min = 3 and aggregation.dropout-rate = 0")]
    [InlineData("0 1 2 3 0", "aggregation.encryption = auto", "online together")]
    public void A_shift_below_a_stated_or_masked_minimum_does_not_train(string shifts, string settings, string reason)
    {
        RunEnd end = Play(shifts, settings).End;

        Assert.Equal((RunEndReason.WaitExpired, 0), (end.Reason, end.CommittedRounds));
        Assert.Contains(reason, end.Detail, StringComparison.Ordinal);
    }

    /// <param name="shifts">The numbers of the sites in each shift. The last shift stays.</param>
    /// <returns>The run's end, and the sites that each round asked.</returns>
    private (RunEnd End, string[] Rounds) Play(string shifts, string settings)
    {
        string[] turns = shifts.Split(' ');
        string WritePeriod(int turn) =>
            $"\"{turn * ShiftSeconds}s..{(turn + 1 < turns.Length ? $"{(turn + 1) * ShiftSeconds}s" : "")}\"";
        IEnumerable<string> sites =
            from site in turns.SelectMany(turn => turn).Distinct().Order()
            let away = Enumerable.Range(0, turns.Length).Where(turn => !turns[turn].Contains(site))
            select $"{{ name = s{site}, outages = [{string.Join(", ", away.Select(WritePeriod))}] }}";
        File.WriteAllText(_file, $"{FromInit}\n{settings}\nfleet.sites = [{string.Join(", ", sites)}]");
        var scenario = Scenario.Load(_file, new ScenarioOverrides());
        using var cluster = new SimulatedCluster(scenario.Task, scenario.Cluster);
        cluster.Start();
        cluster.Run(TimeSpan.FromHours(3));
        Assert.Null(cluster.Failure);
        Assert.NotNull(cluster.FirstRun.End);
        return (cluster.FirstRun.End, [.. cluster.FirstRun.Journal.ReadDisk()
            .Select(round => string.Concat(round.Cohort.Select(site => site.Value).Order()))]);
    }
}
