using FedActors.Bench.Harness;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Bench.Quality;

/// <summary>Scores each site's recommended model on made-up tables whose outcome has a known, low probability.</summary>
internal static class RareOutcomeBench
{
    private const int FreshRows = 5000;

    private static readonly int[] Sizes = [100, 200, 300, 400, 500, 600, 800, 1100];

    // The rule of decision 76 was chosen on other tables.
    private static readonly Population[] Populations =
    [
        new("machines, 4 %", row => row.A * row.B > 2.2 || row.C < -2.3 ? 0.85 : 0.003),
        new("machines, 1 %", row => row.A + row.B > 3.5 || row.C < -2.7 ? 0.85 : 0.002),
        new("clear risks, 2 %", row => Squash(-5.4 + (1.5 * row.A) + row.B + (0.5 * row.C))),
        new("clear risks, 5 %", row => Squash(-4.7 + (1.2 * row.A) - row.B + (0.5 * row.C * row.C))),
        new("faint risks, 3 %", row => Squash(-3.7 + (0.5 * row.A) + (0.4 * row.B))),
    ];

    public static void Run(BenchReport report)
    {
        List<double> alike = [];
        foreach ((int at, Population population) in Populations.Take(report.IsQuick ? 1 : Populations.Length).Index())
        {
            report.Progress(population.Name);
            alike.AddRange(Compare([.. Sizes.Select(rows => (rows, population))], seed: at));
        }

        // The short form has too few sites for the mark.
        report.Ours(
            "alike sites at most 1.05 times the global model's loss", alike.Average(ratio => ratio <= 1.05 ? 100 : 0), "%",
            atLeast: report.IsQuick ? null : 95, note: $"{alike.Count} sites; the worst has {alike.Max():0.000}");
        report.Ours("alike sites: loss over the global model, mean", alike.Average(), "times");

        Population usual = Populations[^1], frequent = new("four times the rate", row => Math.Min(1, 4 * usual.Risk(row)));
        double[] unlike = Compare([(400, frequent), (800, frequent), (3000, usual), (3000, usual)], seed: 9, scored: 2);
        report.Ours(
            "sites with four times the others' rate: loss over the global model, mean", unlike.Average(), "times", atMost: 0.97);
    }

    /// <summary>Returns the log loss of the first sites' recommended models over that of the global one.</summary>
    private static double[] Compare((int Rows, Population Population)[] sites, int seed, int scored = int.MaxValue)
    {
        var random = new Random(seed);
        Site[] drawn = [.. sites.Select((site, at) => Site.From($"s{at}", Draw(random, site.Rows, site.Population)))];
        RunResult result = new LocalFederation(drawn) { Logger = NullLogger.Instance }
            .RunAsync(Job.Classify(nameof(Reading.Outcome), ModelType.Auto)).GetAwaiter().GetResult();
        Reading[] fresh = Draw(random, FreshRows, sites[0].Population);
        return [.. sites.Take(scored).Select((site, at) =>
            MeasureLoss(result.GetSiteModel($"s{at}").Recommended, fresh, site.Population)
                / MeasureLoss(result.Model, fresh, site.Population))];
    }

    /// <summary>The true probabilities replace the labels, whose few cases would blur the ratio.</summary>
    private static double MeasureLoss(FederatedModel model, Reading[] rows, Population population) => model.PredictAll(rows)
        .Zip(rows.Select(population.Risk), (answer, risk) =>
            -(risk * Math.Log(answer.Scores[1])) - ((1 - risk) * Math.Log(answer.Scores[0])))
        .Average();

    private static Reading[] Draw(Random random, int count, Population population)
    {
        double Normal() => Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(Math.Tau * random.NextDouble());
        return [.. Enumerable.Range(0, count).Select(_ => new Reading(Normal(), Normal(), Normal(), Normal(), "no"))
            .Select(row => random.NextDouble() < population.Risk(row) ? row with { Outcome = "yes" } : row)];
    }

    private static double Squash(double logOdds) => 1 / (1 + Math.Exp(-logOdds));

    private sealed record Population(string Name, Func<Reading, double> Risk);

    private sealed record Reading(double A, double B, double C, double D, string Outcome);
}
