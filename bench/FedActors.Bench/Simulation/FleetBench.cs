using FedActors.Bench.Harness;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Bench.Simulation;

/// <summary>Compares the same rounds among 1,000 and 100,000 simulated devices, which a trace switches on and off.</summary>
internal static class FleetBench
{
    private const int Few = 1000, Many = 100_000;
    private const double UpSeconds = 1800, DownSeconds = 4200, TraceSeconds = 24 * 3600;

    private const string Rounds = """
        run { rounds = 100, cohort = 100, over-selection = 1.3, uploads-min = 80, deadline = 120s }
        membership.on-demand = true
        devices { availability = trace, trace-file = trace.csv, compute { distribution = log-normal, median = 5 } }

        """;

    private static readonly (string Name, string Settings)[] Workloads =
    [
        ("a small classifier", "data.source = blobs"),
        ("no training", "data.source = none, model { kind = none, parameters = 16 }"),
    ];

    public static void Run(BenchReport report)
    {
        int repeats = Repeats.Choose(report, 3);
        DirectoryInfo folder = Directory.CreateTempSubdirectory("fedactors-fleet-");
        try
        {
            Cost[] few = Measure(folder.FullName, Few, repeats), many = Measure(folder.FullName, Many, repeats);
            foreach (((string name, _), Cost small, Cost large) in Workloads.Zip(few, many))
            {
                report.Ours($"{name}: {Many:#,0} devices over {Few:#,0}", large.Rounds / small.Rounds, "x", atMost: 3,
                    note: $"{large.Rounds:0.00} s and {small.Rounds:0.00} s of processor time, medians of {repeats}; "
                        + $"{large.VirtualSeconds / 60:0} virtual minutes");
            }

            report.Ours($"reading a day's trace of {Many:#,0} devices", many[0].Reading, "s");
            report.Ours("peak resident memory", Machine.PeakResidentMegabytes(), "MB", atMost: 1000);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static Cost[] Measure(string folder, int devices, int repeats)
    {
        File.WriteAllLines(Path.Combine(folder, "trace.csv"), DrawTrace(devices).Prepend("seconds,site,state"));
        return Array.ConvertAll(Workloads, workload =>
        {
            string path = Path.Combine(folder, "fleet.conf");
            File.WriteAllText(path, $"{Rounds}data.centres = {devices}, {workload.Settings}");
            var overrides = new ScenarioOverrides { Threads = 1 };
            (_, double reading) = Time(() => Scenario.ReadRuns(path, overrides));

            // The overrides keep the trace. The first run is left out, because it compiles the code.
            (RunSummary Summary, double Seconds)[] runs =
                [.. Enumerable.Range(0, 1 + repeats).Select(_ => Time(() => Play(Scenario.Load(path, overrides)))).ToArray().Skip(1)];
            double median = runs.Select(run => run.Seconds).Order().ElementAt(repeats / 2);
            return new Cost(reading, median, runs[0].Summary.VirtualSeconds);
        });
    }

    private static RunSummary Play(Scenario scenario)
    {
        RunSummary summary = ScenarioRun.Run(scenario, new RunLog(() => 0), CancellationToken.None).Summary;
        return summary.CommittedRounds == summary.Rounds ? summary : throw new InvalidOperationException(summary.EndDetail);
    }

    /// <summary>Each device is up for 30 % of the time, in periods of random length. The lines are ordered by device.</summary>
    private static IEnumerable<string> DrawTrace(int devices)
    {
        var random = new Random(1);
        for (int device = 0; device < devices; device++)
        {
            bool isUp = random.NextDouble() < UpSeconds / (UpSeconds + DownSeconds);
            for (double at = 0; at < TraceSeconds; isUp = !isUp)
            {
                yield return $"{at:0.#},{device},{(isUp ? "up" : "down")}";
                at -= (isUp ? UpSeconds : DownSeconds) * Math.Log(1 - random.NextDouble());
            }
        }
    }

    private static (T Result, double Seconds) Time<T>(Func<T> work)
    {
        GC.Collect();
        TimeSpan before = Environment.CpuUsage.TotalTime;
        return (work(), (Environment.CpuUsage.TotalTime - before).TotalSeconds);
    }

    private sealed record Cost(double Reading, double Rounds, double VirtualSeconds);
}
