using FedActors.Analyses.Methods;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Results;
using FedActors.Analyses.StatisticalMethods.Glm;
using FedActors.Bench.Harness;
using FedActors.Bench.Python;
using FedActors.Core.Randomness;

namespace FedActors.Bench.Analyses;

/// <summary>Compares the processor time of an in-memory logistic regression with that of statsmodels on the same rows.</summary>
internal static class GlmBench
{
    private const int Terms = 50, Sites = 4;

    private const string Peer = """
        import os, sys, time
        os.environ.update(OPENBLAS_NUM_THREADS="1", MKL_NUM_THREADS="1")
        import numpy, statsmodels.api as sm
        table = numpy.fromfile(sys.argv[1]).reshape(int(sys.argv[2]), -1)
        y, x = table[0].copy(), sm.add_constant(table[1:].T)
        del table
        begin = time.process_time()
        fit = sm.GLM(y, x, family=sm.families.Binomial()).fit()
        errors = fit.bse
        print(time.process_time() - begin, *fit.params)
        """;

    private static readonly string[] Names = ["y", .. Enumerable.Range(1, Terms).Select(term => $"x{term}")];

    public static void Run(BenchReport report)
    {
        int rows = report.IsQuick ? 100_000 : 1_000_000;
        SiteData[] small = Draw(rows / 10), large = Draw(rows);
        (double seconds, AnalysisResult fit) = Best(3, large);
        (double least, _) = Best(5, small);
        report.Ours($"logistic regression, {rows:#,0} rows, {Terms} terms", seconds, "s",
            note: $"{fit.Statistics!["iterations"]} iterations");
        report.Ours("time ratio for ten times the rows", seconds / least, "times", atMost: 11);
        if (RunPeer(large) is not [var peerSeconds, .. var estimates])
        {
            report.Peer("statsmodels' GLM", null, "s",
                $"{ScriptFederation.Python} cannot run statsmodels; set FEDACTORS_PYTHON to a Python that has it");
            return;
        }

        double distance =
            fit.Terms!.Zip(estimates, (term, peer) => Math.Abs(term.Estimate!.Value - peer) / term.StandardError!.Value).Max();
        report.Peer("statsmodels' GLM", peerSeconds, "s");
        report.Ours("processor time relative to statsmodels", seconds / peerSeconds, "", atMost: 0.2);
        report.Ours("largest difference from statsmodels' estimates", distance * 1e6, "millionths of a standard error", atMost: 1);
    }

    private static SiteData[] Draw(int rows) => [.. Enumerable.Range(0, Sites).Select(site =>
    {
        var random = new SeededRandom(31, 0, site, RandomPurpose.DataGeneration);
        Dictionary<string, double[]> columns = Names.ToDictionary(name => name, _ => new double[rows / Sites]);
        double[][] values = [.. Names.Select(name => columns[name])];
        for (int row = 0; row < rows / Sites; row++)
        {
            double predictor = -0.5, shared = random.NextGaussian();
            for (int term = 1; term <= Terms; term++)
            {
                double deviation = random.NextGaussian() + (shared / 2);
                values[term][row] = term * (3 + deviation);
                predictor += deviation * ((term % 5) - 2) / 8;
            }

            values[0][row] = random.NextDouble() < 1 / (1 + Math.Exp(-predictor)) ? 1 : 0;
        }

        return new SiteData(rows / Sites, columns) { Site = site };
    })];

    private static (double Seconds, AnalysisResult Fit) Best(int tries, SiteData[] sites) =>
        Enumerable.Range(0, tries).Select(_ => Fit(sites)).MinBy(each => each.Seconds);

    private static (double Seconds, AnalysisResult Fit) Fit(SiteData[] sites)
    {
        // Copy the data so that a repetition cannot use values cached by an earlier one.
        ISiteData[] fresh = [.. sites.Select(site => site.Subset([.. Enumerable.Range(0, site.Rows)]))];
        var study = new Study([.. Names.Select(name => new StudyColumn(name))], [.. sites.Select(site => $"{site.Site}")]);
        var settings = new AnalysisSettings(
            new Dictionary<string, IReadOnlyList<string>> { ["formula"] = ["y ~ ."], ["family"] = ["binomial"] });
        GC.Collect();
        TimeSpan begin = Environment.CpuUsage.TotalTime;
        AnalysisResult fit = LocalComputation.Run(new GlmMethod().Create(settings, study), fresh);
        return ((Environment.CpuUsage.TotalTime - begin).TotalSeconds, fit);
    }

    private static double[]? RunPeer(SiteData[] sites) =>
        PeerFit.Run(Names, sites, path => PythonPeer.RunWith(ScriptFederation.Python, Peer, [path, $"{Names.Length}"]));
}
