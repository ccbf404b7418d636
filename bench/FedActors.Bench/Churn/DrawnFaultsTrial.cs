using FedActors.Core.Findings;
using FedActors.Core.Randomness;
using FedActors.Data.Examples;
using FedActors.Federation.Tasks;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Chaos;
using FedActors.Simulation.Faults;
using FedActors.Simulation.Scenarios;

namespace FedActors.Bench.Churn;

/// <summary>The points of accuracy that a scenario has cost, on fresh rows of all sites that counted.</summary>
internal sealed record DrawnOutcome(string Story, double BelowBest, double BelowSurvivors, bool HasFinding);

/// <summary>Simulates drawn faults on the tables of an automatic chaos world, with the settings of <c>init</c>.</summary>
internal sealed class DrawnFaultsTrial : IDisposable
{
    private const int Sites = 5, Slow = 2, Dying = 3, Late = 4, FreshRows = 500, Slowdown = 20;

    // The site with a class of its own, by seed. Without one, most features are noise.
    private static readonly int?[] Holders = [null, 0, Slow, Dying, Late];

    private readonly string _file = Path.GetTempFileName();
    private readonly UnlikeSites _data;
    private readonly Dictionary<int, FederatedTask> _tasks = [];
    private readonly Dictionary<(int Scored, string Absent), Played> _calm = [];

    public DrawnFaultsTrial(string model, bool isMasked, int? rounds, int seed)
    {
        _data = new UnlikeSites((ulong)seed, Sites, Holders[seed % Holders.Length]);
        File.WriteAllText(_file, $$"""
            name = faults, seed = {{seed}}, threads = 1, training.automatic = true, compression.automatic = true
            {{model}}
            data { source = blobs, centres = {{Sites}} }
            run { uploads-min = 3, cohort = all, deadline = auto, wait-max = auto }
            {{(rounds is null ? "" : $"run.rounds = {rounds}")}}
            {{(isMasked ? "aggregation { encryption = secagg-plus, dropout-rate = 0 }" : "")}}
            """);
    }

    public void Dispose()
    {
        foreach (FederatedTask task in _tasks.Values)
        {
            task.Processes?.Dispose();
        }

        File.Delete(_file);
    }

    /// <summary>In every second draw, the sites do not permit <c>own-sums</c>.</summary>
    public DrawnOutcome Measure(int draw)
    {
        var random = new SeededRandom(_data.Seed, draw, 0, RandomPurpose.Faults);
        Cue[] cues = DrawCues(random, PlayWithout([], Sites).Log.Rows.Count);
        bool permits = draw % 2 == 0;
        Played run = Play(cues, Sites, permits);

        // The run can end before the last site has counted.
        int scored = run.Evidence.Control!.Seen.Count;
        run = scored == Sites ? run : Play(cues, scored, permits);
        IEnumerable<int> gone = cues.Where(cue => cue.Kind == CueKind.DropOut).Select(cue => cue.Site);
        Played survivors = PlayWithout([.. gone.Union(Enumerable.Range(scored, Sites - scored)).Order()], scored);
        ReportedRound best = run.Log.Rows.MaxBy(row => row.EvaluatedAccuracy)!;
        string faults = string.Join(", ", cues.Select(cue => $"{cue.Kind} {cue.Site} in {cue.Round}"));
        return new DrawnOutcome(
            $"{faults}: round {run.Evidence.ExportedRound} of {run.Log.Rows.Count} is exported, and {best.Round} is the best",
            (100 * best.EvaluatedAccuracy!.Value) - run.Accuracy, survivors.Accuracy - run.Accuracy,
            Finding.FindAll(run.Evidence).Any(finding => finding is Finding.SitesDeparted or Finding.ModelPredatesJoin));
    }

    /// <summary>Half of the draws have their faults in a row, and a third of the newcomers leave.</summary>
    private static Cue[] DrawCues(SeededRandom random, int rounds)
    {
        Cue[] faults =
        [
            new(CueKind.SlowDown, Slow) { Factor = Slowdown }, new(CueKind.DropOut, Dying), new(CueKind.Join, Late),
            new(CueKind.KillLeader),
        ];
        random.Shuffle(faults.AsSpan());
        int DrawRound() => 2 + random.NextInt(Math.Max(1, rounds - 2));
        (int count, int first, bool areClose) = (2 + random.NextInt(2), DrawRound(), random.NextBool(0.5));
        Cue[] cues = [.. faults.Take(count).Select((fault, index) => fault.InRound(areClose ? first + index : DrawRound()))];
        return Array.Find(cues, cue => cue.Kind == CueKind.Join) is { Round: { } joins } && random.NextInt(3) == 0
            ? [.. cues, new Cue(CueKind.DropOut, Late).InRound(joins + 1)]
            : cues;
    }

    private Played PlayWithout(int[] absent, int scored)
    {
        (int, string) key = (scored, string.Join(' ', absent));
        Cue[] cues = [.. absent.Select(site => new Cue(CueKind.Join, site).InRound(int.MaxValue))];
        return _calm[key] = _calm.GetValueOrDefault(key) ?? Play(cues, scored, permits: false);
    }

    /// <param name="scored">The number of sites whose fresh rows score each round. They decide nothing.</param>
    private Played Play(Cue[] cues, int scored, bool permits)
    {
        int present = Sites - cues.Count(cue => cue.Kind == CueKind.Join);
        var (options, cluster) = Scenario.ReadOptions(_file, new ScenarioOverrides { Settings = [$"run.members-min={present}"] });
        FederatedTask task = _tasks[scored] =
            _tasks.GetValueOrDefault(scored) ?? FederatedTask.FromExamples(options, DrawSets(scored));
        cluster = cluster with { Cues = cues, PermitsOwnSums = permits, Agreements = ChaosWorld.Reused };
        var scenario = new Scenario(options, cluster, task);
        var log = new RunLog(() => 0);
        SimulationResult result = ScenarioRun.Run(scenario, log, CancellationToken.None, surveysCentres: false);
        double accuracy = result.Model is { } model ? 100 * task.Evaluator!.Evaluate(model.Memory).Accuracy!.Value : 0;
        return new Played(log, log.GatherEvidence(scenario.Run), accuracy);
    }

    private SiteSets DrawSets(int scored)
    {
        var fresh = _data.DrawFreshRows([.. Enumerable.Range(0, Sites)], FreshRows);
        int[] ListRows(int site) => [.. Enumerable.Range(site * FreshRows, site < scored ? FreshRows : 0)];
        return new SiteSets(_data.DrawTrainingSets(), [.. Enumerable.Range(0, Sites).Select(site => fresh.Subset(ListRows(site)))]);
    }

    private sealed record Played(RunLog Log, ModelEvidence Evidence, double Accuracy);
}
