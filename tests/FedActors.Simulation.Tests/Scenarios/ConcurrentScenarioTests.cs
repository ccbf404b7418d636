using Contracts;
using FedActors.Hocon.Values;
using FedActors.Reports.Summaries;
using FedActors.Hocon;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Scenarios;

public sealed class ConcurrentScenarioTests : IDisposable
{
    // Every site counts in every round, so the models do not depend on timing.
    private const string Base = """
        name = long
        run { rounds = 6, cohort = 4, uploads-min = 4, deadline = 10 min, attempts-max = 3 }
        data { source = blobs, centres = 4, blobs { features = 4, classes = 3, examples = 60, test-examples = 10 } }
        devices { compute.median = 1, duration-sigma = 0 }
        threads = 1
        """;

    private const string Private = "privacy { mechanism = central, noise-multiplier = 2, accountant = rdp, epsilon = 5, delta = 1e-3 }";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(1, "")]
    [InlineData(2, "cluster.seeds = 3, faults.script = [{ at = 100 s, kind = aggregator-crash }, { at = 70 s, kind = centre-crash, centre = 1 }]")]
    [InlineData(3, "run.attempts-max = 100, network { loss = 0.1, duplication = 0.2, reorder = 0.2 }")]
    public void Each_run_ends_with_the_model_that_it_has_alone(int slots, string world)
    {
        string[] changes = ["seed = 5", "training.clip-norm = 10, aggregation.encryption = secagg", "strategy.name = scaffold"];
        string entries = string.Join('\n', changes.Select((change, i) => $"{{ name = r{i}, at = {i * 40} s, settings {{ {change} }} }}"));

        RunSummary[] together = Play($"{world}\nconcurrent {{ training-slots = {slots}, runs = [{entries}] }}");

        string[] alone = [.. changes.Prepend("").Select(change => Play(change)[0].ModelDigest)];
        Assert.Equal(alone, together.Select(summary => summary.ModelDigest));
        Assert.Equal(4, alone.Distinct().Count());
        Assert.All(together, summary => Assert.Equal(6, summary.CommittedRounds));
    }

    [Fact]
    public void A_quick_run_waits_for_no_long_task_with_two_slots_and_for_few_with_one()
    {
        const string Quick = "concurrent.runs = [{ name = quick, at = 10 s, settings { run.rounds = 20, training { batch-size = 1, steps-max = 1 } } }]";
        double task = Play("run.rounds = 1")[0].VirtualSeconds;

        double two = Play($"{Quick}, concurrent.training-slots = 2")[1].VirtualSeconds, one = Play(Quick)[1].VirtualSeconds;

        Assert.InRange(two, 20, task / 2);
        Assert.InRange(one, task - 10, 3 * task);
    }

    [Theory]
    [InlineData("run-stop", "stopped")]
    [InlineData("run-failure", "failed")]
    public void A_run_that_ends_early_leaves_the_other_to_finish(string kind, string end)
    {
        RunSummary[] runs = Play($"concurrent.runs = [{{ name = b }}], faults.script = [{{ at = 200 s, kind = {kind}, run = long }}]");

        Assert.Equal([end, "rounds-done"], runs.Select(summary => summary.EndReason));
        Assert.InRange(runs[0].CommittedRounds, 1, 5);
    }

    [Fact]
    public void A_pause_delays_only_its_own_run()
    {
        const string Two = "concurrent { training-slots = 2, runs = [{ name = b }] }";
        RunSummary[] calm = Play(Two), paused = Play($"{Two}, faults.script = [{{ at = 70 s, kind = run-pause, run = b, duration = 1 h }}]");

        Assert.Equal(calm[0].VirtualSeconds, paused[0].VirtualSeconds, tolerance: 1);
        Assert.True(paused[1].VirtualSeconds > 3600);
        Assert.Equal(calm[1].ModelDigest, paused[1].ModelDigest);
    }

    [Fact]
    public void Runs_of_one_population_spend_one_budget_in_turn()
    {
        int affordable = Play($"{Private}, run.rounds = 100")[0].CommittedRounds;
        string second = $"{Private}, run.rounds = 2, concurrent.runs = [{{ name = b, settings {{ run.rounds = 100";

        RunSummary[] shared = Play($"{second} }} }}]"), apart = Play($"{second}, privacy.population = other }} }}]");

        Assert.Equal((2, affordable - 2, "budget-spent"), (shared[0].CommittedRounds, shared[1].CommittedRounds, shared[1].EndReason));
        Assert.Equal(affordable, apart[1].CommittedRounds);
    }

    [Fact]
    public void Runs_are_in_the_order_of_their_starts_and_faults_find_them_by_name()
    {
        RunSummary[] runs = Play("""
            concurrent.runs = [{ name = late, at = 100 h }, { name = early, at = 1 s }]
            faults.script = [{ at = 5 s, kind = run-stop, run = early }]
            """);

        Assert.Equal([("long", 6), ("early", 0), ("late", 6)], runs.Select(summary => (summary.Scenario, summary.CommittedRounds)));
    }

    [Fact]
    public void The_sample_ends_all_its_runs()
    {
        RunSummary[] runs = Play(Scenario.Load(Played.PathOf("concurrent-runs"), new ScenarioOverrides()));

        Assert.Equal(["rounds-done", "rounds-done", "rounds-done"], runs.Select(summary => summary.EndReason));
        Assert.True(runs[1].VirtualSeconds < runs[0].VirtualSeconds / 10);
    }

    [Theory]
    [InlineData("concurrent.runs = [{ at = 1 s }]", "required")]
    [InlineData("concurrent.runs = [{ name = \"../a\" }]", "letters, digits")]
    [InlineData("concurrent.runs = [{ name = long }]", "another run has that name")]
    [InlineData("concurrent.runs = [{ name = a }, { name = a }]", "another run has that name")]
    [InlineData("concurrent.runs = [{ name = a, settings.run.rouns = 3 }]", "did you mean 'rounds'")]
    [InlineData("concurrent.runs = [{ name = a, settings.network.loss = 0.1 }]", "cannot differ between runs")]
    [InlineData("concurrent.runs = [{ name = a, settings.data.centres = 5 }]", "the same 4 sites")]
    [InlineData("concurrent.runs = [{ name = a }], cluster.regions = 2", "cluster.regions")]
    [InlineData("concurrent.runs = [{ name = a }], membership.on-demand = true", "membership.on-demand")]
    [InlineData("concurrent.runs = [{ name = a }], faults.script = [{ kind = run-stop, run = b }]", "the runs are long, a")]
    [InlineData("faults.script = [{ kind = storm, run = long }]", "does not apply to a specific run")]
    [InlineData("faults.script = [{ kind = run-stop, duration = 1 s }]", "ends its run")]
    public void Bad_input_is_refused_with_its_line_and_reason(string settings, string reason)
    {
        HoconException error = Assert.Throws<HoconException>(() => Scenario.ReadOptions(Write(settings), new ScenarioOverrides()));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
        Assert.Equal(Base.Split('\n').Length + 1, error.Origin.Line);
    }

    [Fact]
    public void More_runs_than_a_seed_leads_are_refused()
    {
        string entries = string.Join(", ", Enumerable.Range(0, 16).Select(i => $"{{ name = r{i} }}"));

        Assert.Contains("at most 16", Assert.Throws<HoconException>(() => Play($"concurrent.runs = [{entries}]")).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("concurrent.training-slots = 2", "concurrent.training-slots")]
    [InlineData("concurrent.runs = [{ name = a, settings.model.hidden = [3] }]", "model.hidden")]
    [InlineData("model { kind = mlp, hidden = [3] }, concurrent.runs = [{ name = a, settings.model.kind = softmax }]", null)]
    public void A_setting_that_has_no_effect_in_any_run_that_it_is_written_for_gets_a_warning(string settings, string? path) =>
        Assert.Equal(path, Scenario.Ineffective(Write(settings), new ScenarioOverrides()).SingleOrDefault()?.Path);

    private static RunSummary[] Play(Scenario scenario) =>
    [
        .. ScenarioRun.RunAll(scenario, [.. scenario.Runs.Select(_ => new RunLog(() => 0))], CancellationToken.None, surveysCentres: false)
            .Select(result => result.Summary),
    ];

    private RunSummary[] Play(string settings) => Play(Scenario.Load(Write(settings), new ScenarioOverrides()));

    private string Write(string settings)
    {
        File.WriteAllText(_directory["scenario.conf"], $"{Base}\n{settings}\n");
        return _directory["scenario.conf"];
    }
}
