using FedActors.Analyses.Methods;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Results;
using FedActors.Analyses.StatisticalMethods.Cox;
using FedActors.Analyses.StatisticalMethods.Glm;
using FedActors.Bench.Harness;
using FedActors.Core.Randomness;

namespace FedActors.Bench.Analyses;

/// <summary>
/// Compares the processor time of in-memory fits with R's on the same rows. Our time includes the checks of the default
/// disclosure threshold.
/// </summary>
internal static class FormulaBench
{
    private const int Sites = 4, CellMin = 5;
    private const string Others = "x1 + x2 + x3 + x4 + x5";

    private static readonly string[] Names = ["centre", "age", "start", "stop", "event", "x1", "x2", "x3", "x4", "x5"];

    public static void Spline(BenchReport report)
    {
        const string Formula = $"event ~ ns(age, df = 5) + {Others}";
        Run(report, "spline model", new GlmMethod(), new() { ["formula"] = [Formula], ["family"] = ["binomial"] },
            $"glm({Formula}, binomial, d)");
    }

    public static void StartStop(BenchReport report)
    {
        const string Formula = $"Surv(start, stop, event) ~ age + {Others}";
        Run(report, "Cox model with start and stop", new CoxMethod(), new() { ["formula"] = [Formula] },
            $"coxph({Formula} + strata(centre), d)");
    }

    private static void Run(
        BenchReport report, string name, IAnalysisMethod method, Dictionary<string, IReadOnlyList<string>> settings, string call)
    {
        int rows = report.IsQuick ? 100_000 : 1_000_000;
        Measured Best(int tries, int count) =>
            Enumerable.Range(0, tries).Select(_ => Fit(method, new(settings), Draw(count))).MinBy(each => each.Seconds)!;
        Measured large = Best(3, rows), small = Best(5, rows / 10);
        report.Ours($"{name}, {rows:#,0} rows", large.Seconds, "s");
        report.Ours($"{name}: time for ten times the rows", large.Seconds / small.Seconds, "times", atMost: 11);
        report.Ours($"{name}: allocated memory for ten times the rows", large.Bytes / small.Bytes, "times", atMost: 11);
        string timed = $"c(sum(system.time(m <- {call})[1:2]), coef(m))";
        if (PeerFit.RunR(Names, Draw(rows), "splines", timed) is not [var seconds, .. var estimates])
        {
            report.Peer(name, null, "s", "Rscript with the package survival is not on the PATH");
            return;
        }

        double distance =
            large.Result.Terms!.Zip(estimates, (own, r) => Math.Abs(own.Estimate!.Value - r) / own.StandardError!.Value).Max();
        report.Peer(name, seconds, "s", "R");
        report.Ours($"{name}: processor time over R's", large.Seconds / seconds, "", atMost: 0.5);
        report.Ours($"{name}: largest difference from R", distance * 1e6, "millionths of a standard error", atMost: 100);
    }

    private static SiteData[] Draw(int rows) => [.. Enumerable.Range(0, Sites).Select(site =>
    {
        var random = new SeededRandom(44, 0, site, RandomPurpose.DataGeneration);
        double[] Column(Func<int, double> value) => [.. Enumerable.Range(0, rows / Sites).Select(value)];
        Dictionary<string, double[]> columns = Names[5..].ToDictionary(name => name, _ => Column(_ => random.NextGaussian()));
        double[] age = columns["age"] = Column(_ => Math.Round(20 + (70 * random.NextDouble()), 1));
        double[] start = columns["start"] = Column(_ => Math.Floor(1000 * random.NextDouble()));
        columns["stop"] = Column(row => start[row] + 1 + Math.Floor(-300 * Math.Log(1 - random.NextDouble())));
        columns["event"] = Column(row => Math.Sin(age[row] / 15) + (columns["x1"][row] / 2) > 2 * random.NextGaussian() ? 1 : 0);
        columns["centre"] = Column(_ => site);
        return new SiteData(rows / Sites, columns) { Site = site, CellMin = CellMin, IsMasked = true };
    })];

    private static Measured Fit(IAnalysisMethod method, AnalysisSettings settings, SiteData[] sites)
    {
        var study = new Study([.. Names.Select(name => new StudyColumn(name))], [.. sites.Select(site => $"{site.Site}")])
        {
            CellMin = CellMin, IsMasked = true,
        };
        GC.Collect();
        (TimeSpan begin, long allocated) = (Environment.CpuUsage.TotalTime, GC.GetTotalAllocatedBytes());
        AnalysisResult result = LocalComputation.Run(method.Create(settings, study), sites);
        return new((Environment.CpuUsage.TotalTime - begin).TotalSeconds, GC.GetTotalAllocatedBytes() - allocated, result);
    }

    private sealed record Measured(double Seconds, double Bytes, AnalysisResult Result);
}
