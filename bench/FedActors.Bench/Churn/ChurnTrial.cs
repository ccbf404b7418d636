using FedActors.Core.Findings;
using FedActors.Core.Randomness;
using FedActors.Data.Examples;
using FedActors.Federation.Tasks;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Bench.Churn;

/// <summary>Simulates one federation with the settings of <c>init</c>, first undisturbed and then under each event.</summary>
internal sealed class ChurnTrial : IDisposable
{
    private const int ShiftRounds = 25;
    private const string Never = "30d", Noise = "faults.attack={ kind = gaussian, share = 0.25 }";

    private readonly string _file = Path.GetTempFileName();
    private readonly FederatedTask _task;
    private readonly int _seed;
    private readonly RunLog _calm = new(() => 0);

    public ChurnTrial(string model, string masks, SiteSets sites, int seed)
    {
        _seed = seed;
        File.WriteAllText(_file, $$"""
            name = churn, seed = {{seed}}, threads = 1, training.automatic = true, compression.automatic = true
            model { {{model}} }
            data { source = blobs, centres = {{ChurnSites.Count}} }
            run { members-min = 4, uploads-min = 3, cohort = all, deadline = auto, wait-max = auto }
            aggregation { {{masks}} }
            """);
        _task = FederatedTask.FromExamples(Scenario.ReadOptions(_file, new()).Options, sites);
        AllPresent = Play(_calm, protects: true, []);
    }

    /// <summary>The accuracy without a fault. All accuracies are in per cent of the fresh rows of all sites.</summary>
    public double AllPresent { get; }

    public int Rounds => _calm.Rows.Count;

    /// <summary>For each run without a faulty site, whether it accused one.</summary>
    public List<bool> Accusations { get; } = [];

    public void Dispose()
    {
        _task.Processes?.Dispose();
        File.Delete(_file);
    }

    /// <param name="share">The share of the undisturbed run's rounds after which the event happens.</param>
    public double Die(double share, bool protects) => Play(
        new RunLog(() => 0), protects, [NameFleet(site => site == 3 ? $"outages = [\"{FindTime(_calm, share)}..\"]" : "")]);

    public double Stop(double share) => Play($"faults.script=[{{ at = {FindTime(_calm, share)}, kind = run-stop }}]");

    /// <summary>The site joins after half of the rounds that the other sites would take without it.</summary>
    public double JoinHalfway()
    {
        var without = new RunLog(() => 0);
        Play(without, protects: true, DelaySite(3, Never));
        return Play(DelaySite(3, FindTime(without, 0.5)));
    }

    /// <param name="areLong">Whether a shift lasts eight hours, in which a run converges, instead of a few rounds.</param>
    public double WorkInShifts(bool areLong)
    {
        double seconds = areLong ? 8 * 3600 : 3 + (_calm.Rows[^1].ClosedSeconds * ShiftRounds / Rounds);
        string ListOutages(int first) => string.Join(", ", Enumerable.Range(0, 40).Select(cycle => first + (2 * cycle))
            .Select(turn => $"\"{turn * seconds:0.000}s..{(turn + 1) * seconds:0.000}s\""));
        return Play("run.shift-min=1", NameFleet(site =>
            site < 2 ? $"outages = [{ListOutages(1)}]" : $"joins = {seconds:0.000}s, outages = [{ListOutages(2)}]"));
    }

    public double SendNoise() => Play(Noise);

    public double LeaveOutNoisySite()
    {
        int noisy = new SeededRandom((ulong)_seed, 0, 1, RandomPurpose.Faults).Sample(ChurnSites.Count, 1)[0];
        return Play(DelaySite(noisy, Never));
    }

    private static string[] DelaySite(int late, string time) =>
        ["run.members-min=3", NameFleet(site => site == late ? $"joins = {time}" : "")];

    private static string NameFleet(Func<int, string> describe)
    {
        var sites = Enumerable.Range(0, ChurnSites.Count).Select(site => $"{{ name = s{site}, {describe(site)} }}");
        return $"fleet.sites=[{string.Join(", ", sites)}]";
    }

    /// <summary>Returns a moment just after a round has begun, when the site has its task but has not answered.</summary>
    private static string FindTime(RunLog log, double share) =>
        $"{log.Rows[Math.Max(1, (int)(share * log.Rows.Count))].StartedSeconds + 0.002:0.000}s";

    private double Play(params string[] settings) => Play(new RunLog(() => 0), protects: true, settings);

    private double Play(RunLog log, bool protects, string[] settings)
    {
        var (options, cluster) = Scenario.ReadOptions(_file, new ScenarioOverrides { Settings = settings });
        cluster = cluster with { Run = cluster.Run with { Automatic = cluster.Run.Automatic! with { Protects = protects } } };
        var scenario = new Scenario(options, cluster, _task with { Evaluator = null });
        SimulationResult result = ScenarioRun.Run(scenario, log, CancellationToken.None, surveysCentres: false);
        if (protects && !settings.Contains(Noise))
        {
            Accusations.Add(Finding.FaultyUpdates.Find(log.GatherEvidence(scenario.Run)).Any());
        }

        return result.Model is { } model ? 100 * _task.Evaluator!.Evaluate(model.Memory).Accuracy!.Value : 0;
    }
}
