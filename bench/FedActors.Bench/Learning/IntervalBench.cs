using FedActors.Analyses.Primitive;
using FedActors.Analyses.Scores;
using FedActors.Analyses.Validation;
using FedActors.Bench.Harness;
using FedActors.Core.Findings;
using FedActors.Core.Metrics;
using MathNet.Numerics.Distributions;

namespace FedActors.Bench.Learning;

/// <summary>
/// The coverage of the summary's intervals. Each made-up task has three to six unlike sites, 30 to 3,000 test rows and an
/// imperfect model. The test rows pass through the product's counting and disclosure control; fresh rows are scored here.
/// </summary>
internal static class IntervalBench
{
    private const int Tasks = 200, FreshRows = 100_000, CellMin = 5;

    public static void Run(BenchReport report)
    {
        (string Name, Func<int, Row[][], ModelSummary> Summarise)[] paths =
            [("networks", Summed), ("trees", Queried), ("two sites without masks", Reported)];
        List<(string Path, bool IsMain, SummaryMetric Metric, bool Covers)> found = [];
        for (int seed = 0; seed < Tasks; seed++)
        {
            (int classes, Row[][] test, Row[] fresh) = Draw(seed, report.IsQuick ? FreshRows / 5 : FreshRows);
            Dictionary<SummaryMetric, double> truth = ScoresOf(classes, fresh);
            found.AddRange(paths.SelectMany(path => path.Summarise(classes, test).Scores.Select((score, at) =>
                (path.Name, at == 0, score.Metric, score.Lower <= truth[score.Metric] && truth[score.Metric] <= score.Upper))));
        }

        foreach (var path in found.GroupBy(each => each.Path))
        {
            bool[] main = [.. path.Where(each => each.IsMain).Select(each => each.Covers)];
            double coverage = main.Average(covers => covers ? 100.0 : 0);
            report.Ours($"{path.Key}: main score covered", coverage, "%", atLeast: 90, note: $"{main.Length} of {Tasks} tasks");
            report.Ours($"{path.Key}: main score missed", 100 - coverage, "%", atLeast: 1);
            foreach (var metric in path.GroupBy(each => each.Metric).OrderBy(metric => metric.Key))
            {
                report.Ours($"{path.Key}: {metric.Key} covered", metric.Average(each => each.Covers ? 100.0 : 0), "%",
                    note: $"{metric.Count()} tasks");
            }
        }
    }

    /// <summary>The tasks are, in turn, a number, two classes, a rare event and several classes.</summary>
    private static (int Classes, Row[][] Test, Row[] Fresh) Draw(int seed, int freshRows)
    {
        var random = new Random(seed);
        double Between(double low, double high) => low * Math.Pow(high / low, random.NextDouble());
        double Gauss() => Normal.Sample(random, 0, 1);
        (bool isRare, int classes) = (seed % 4 == 2, (seed % 4) switch { 0 => 0, 3 => random.Next(3, 11), _ => 2 });
        (double signal, double error, double confidence) = (Between(0.5, isRare ? 1.5 : 3), Between(0.1, 1), Between(0.7, 1.5));
        (double rarity, double tail, int sites) = (isRare ? Between(3.5, 5.5) : 0, Between(0.1, 0.6), random.Next(3, 7));
        double rows = Between(isRare ? 500 : 30, 3000);
        int[] sizes = [.. Enumerable.Range(0, sites).Select(_ => Math.Max(CellMin, (int)(rows / sites * Between(0.4, 2))))];
        double[][] shifts = [.. sizes.Select(_ => Enumerable.Range(0, Math.Max(1, classes)).Select(_ => Gauss() / 2).ToArray())];

        Row Next(int site)
        {
            double[] exact = [.. shifts[site].Select((shift, at) => shift + (signal * Gauss()) - (at * rarity))];
            double[] model = [.. exact.Select(value => confidence * (value + (error * Gauss())))];
            return classes == 0 ? new(exact[0] + (Gauss() * Math.Exp(tail * Gauss())), model)
                : new(Categorical.Sample(random, Softmax(exact)), Softmax(model));
        }

        Row[][] Sample(int times) =>
            [.. sizes.Select((size, site) => Enumerable.Range(0, size * times).Select(_ => Next(site)).ToArray())];
        return (classes, Sample(1), [.. Sample(freshRows / sizes.Sum()).SelectMany(site => site)]);
    }

    private static double[] Softmax(double[] logits)
    {
        double sum = logits.Sum(Math.Exp);
        return Array.ConvertAll(logits, logit => Math.Exp(logit) / sum);
    }

    private static Dictionary<SummaryMetric, double> ScoresOf(int classes, Row[] rows)
    {
        if (classes == 0)
        {
            return new() { [SummaryMetric.Rmse] = Math.Sqrt(rows.Average(row => Math.Pow(row.Truth - row.Scores[0], 2))) };
        }

        int rare = rows.Average(row => row.Truth) <= 0.5 ? 1 : 0;
        double cases = 0, others = 0, pairs = 0, precisions = 0;
        foreach (Row row in rows.OrderByDescending(row => row.Scores[rare]))
        {
            (cases, others, pairs) = row.Truth == rare ? (cases + 1, others, pairs) : (cases, others + 1, pairs + cases);
            precisions += row.Truth == rare ? cases / (cases + others) : 0;
        }

        return new()
        {
            [SummaryMetric.Accuracy] = rows.Average(row => row.Scores[(int)row.Truth] == row.Scores.Max() ? 1 : 0),
            [SummaryMetric.LogLoss] = rows.Average(row => -Math.Log(row.Scores[(int)row.Truth])),
            [SummaryMetric.Auc] = pairs / cases / others,
            [SummaryMetric.AveragePrecision] = precisions / cases,
        };
    }

    private static ScoreCounts CountsOf(int classes, IEnumerable<Row> rows)
    {
        ScoreCounts counts = classes == 0 ? ScoreCounts.ForValues() : ScoreCounts.ForClasses(classes);
        foreach (Row row in rows)
        {
            if (classes == 0)
            {
                counts.Add([(float)row.Truth], [(float)row.Scores[0]]);
            }
            else
            {
                counts.Add((int)row.Truth, row.Scores);
            }
        }

        return counts;
    }

    /// <summary>Adds the vectors that the sites would mask. Masks cancel exactly, so they are left out.</summary>
    private static ModelSummary Summed(int classes, Row[][] sites)
    {
        int length =
            classes > 0 ? ScoreDigits.LengthFor(classes, 0) : ScoreDigits.LengthFor(0, 1) + ScoreDigits.FourthPowersLength;
        float[] total = new float[length], part = new float[length];
        foreach (Row[] site in sites)
        {
            ScoreDigits.Write(PackedScores.Of(CountsOf(classes, site))!.Open()!, tellsStep: false, part);
            System.Numerics.Tensors.TensorPrimitives.Add(total, part, total);
        }

        return ModelSummaries.Of(ScoreDigits.Read(total)!.Counts, CellMin, names: null);
    }

    private static ModelSummary Reported(int classes, Row[][] sites)
    {
        var pool = new ReportPool();
        Row[][] two = [[.. sites[..2].SelectMany(site => site)], [.. sites[2..].SelectMany(site => site)]];
        CentreReport[] reports = [.. two.Select(site => CountsOf(classes, site)).Select(counts => ScoreDisclosure.Limit(
            new CentreReport(1, ModelMetrics.Of(counts).Accuracy) { Scores = PackedScores.Of(counts) }, CellMin))];
        return !reports.All(pool.Add) ? ModelSummary.None("a site withholds its counts")
            : ModelSummaries.Of(pool.Counts!, cellMin: 1, names: null, pool.Metrics()!.Accuracy,
                ScoresOf(classes, [.. two[0], .. two[1]]).GetValueOrDefault(SummaryMetric.LogLoss));
    }

    private static ModelSummary Queried(int classes, Row[][] sites)
    {
        PredictionTarget target = TrainedFolds.TargetOf(classes);
        HeldOut[] rows = [.. sites.Select(site => new HeldOut(target, [.. site.SelectMany(row => row.Scores[^target.Width..])],
            [.. site.Select(row => row.Truth)], [], new int[site.Length]))];
        var study = new Study([], [.. sites.Select((_, site) => $"{site}")]) { CellMin = CellMin, IsMasked = true };
        var scoring = new HeldOutScoring(target, study, data => rows[data.Site]);
        HeldOutState state = scoring.Start();
        while (scoring.Ask(state) is { } query)
        {
            SumLayout layout = scoring.Layout(query);
            var total = new long[layout.Length];
            for (int site = 0; site < sites.Length; site++)
            {
                var data = new SiteData(0, new Dictionary<string, double[]>())
                {
                    Site = site, CellMin = CellMin, IsMasked = true, Permissions = SitePermissions.TestScores,
                };
                var sum = new SumWriter(layout);
                scoring.Answer(query, data, sum);
                System.Numerics.Tensors.TensorPrimitives.Add(total, sum.Encode(data), total);
            }

            state = scoring.Update(state, new SumReader(layout, total));
        }

        return scoring.Summarise(state, classNames: null);
    }

    private readonly record struct Row(double Truth, double[] Scores);
}
