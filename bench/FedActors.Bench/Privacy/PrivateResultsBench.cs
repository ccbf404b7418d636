using System.Diagnostics;
using FedActors.Analyses.SavedModels.TreeFiles;
using FedActors.Analyses.SavedModels.TreeModels;
using FedActors.Bench.Harness;
using FedActors.Bench.Trees;
using FedActors.Core.Identity;
using FedActors.Core.Queries;
using FedActors.Core.Rounds;
using FedActors.Data.Partitions;
using FedActors.Data.Published;
using FedActors.Federation.InProcess;
using Shared.Privacy;

namespace FedActors.Bench.Privacy;

/// <summary>The accuracy and cost of <c>person-privacy</c> at four sites, with delta 1e-6 and default settings.</summary>
internal static class PrivateResultsBench
{
    private static readonly int[] Colluders = [0, 1, 3];

    public static void Trees(BenchReport report)
    {
        foreach ((string name, TreeTable all) in Tables(report))
        {
            (TreeTable Train, TreeTable Test)[] splits =
                [.. Enumerable.Range(0, report.IsQuick ? 1 : 10).Select(seed => Split(all, seed))];
            report.Peer($"{name}: test AUC without noise",
                splits.Average(each => Auc(TimedTraining.Run([each.Train], 100, isMasked: false).File, each.Test)), "");
            foreach ((double epsilon, double mark) in new[] { (1, 0.9), (0.5, 0.89), (0.1, 0.86) }.Take(name == "adult" ? 3 : 1))
            {
                foreach (int colluders in Colluders)
                {
                    PrivateTrial trial = TrialOf(all, epsilon, colluders);
                    report.Ours($"{name}: test AUC, epsilon {epsilon}, colluders {colluders}",
                        splits.Select((each, seed) =>
                            Auc(TreeModelFile.Of(trial.Run(RowsOf(each.Train, trial), seed))!, each.Test)).Average(),
                        "", atLeast: name == "adult" && colluders == 0 ? mark : null);
                }
            }
        }
    }

    public static void Intervals(BenchReport report)
    {
        foreach ((bool isLogistic, int colluders) in Colluders.SelectMany(count => new[] { (false, count), (true, count) }))
        {
            var trial = PrivateTrial.Regression(isLogistic, colluders);
            bool?[][] studies = [.. Enumerable.Range(0, report.IsQuick ? 50 : 1000).Select(seed => trial.Covers(10_000, seed))];
            double[] coverage = [.. studies[0].Select((_, term) =>
                studies.Select(each => each[term]).OfType<bool>().Average(covers => covers ? 100.0 : 0))];
            (string what, bool hasMark) =
                ($"{(isLogistic ? "logistic" : "linear")}, colluders {colluders}", colluders == 0 && !report.IsQuick);
            report.Ours($"{what}: lowest coverage of a term", coverage.Min(), "%", atLeast: hasMark ? 93 : null,
                note: $"{studies.Sum(each => each.Count(covers => covers is null))} intervals withheld");
            report.Ours($"{what}: highest coverage of a term", coverage.Max(), "%", atMost: hasMark ? 97 : null);
        }

        // Stronger effects bring the outcome close to separation.
        var logistic = PrivateTrial.Regression(isLogistic: true);
        foreach (int strength in (int[])[2, 3, 4, 5, 6, 8, 12])
        {
            bool?[] all =
                [.. Enumerable.Range(0, report.IsQuick ? 20 : 300).SelectMany(seed => logistic.Covers(10_000, seed, strength))];
            report.Ours($"logistic, {strength} times the effects: coverage",
                all.Average(covers => covers is null ? null : covers.Value ? 100.0 : (double?)0), "%",
                note: $"{all.Count(covers => covers is null)} of {all.Length} intervals withheld");
        }
    }

    public static void Curves(BenchReport report)
    {
        foreach (int colluders in Colluders)
        {
            var trial = PrivateTrial.Survival("1", colluders);
            double[] errors = [.. Enumerable.Range(0, 400).Select(seed =>
            {
                (double[][] rows, double exact) = (PrivateTrial.Lifetimes(2000, seed), 1);
                var points = trial.Run(rows, seed).Analyses[0].Curves![0].Points;
                int AtRisk(int start) => rows.Count(row => row[0] > start);
                return Enumerable.Range(0, 20).TakeWhile(start => AtRisk(start) >= 400)
                    .Max(start => Math.Abs(points[start].Survival
                    - (exact *= 1 - (rows.Where(row => Math.Ceiling(row[0]) == start + 1).Sum(row => row[1]) / AtRisk(start)))));
            }).Order()];
            report.Ours($"survival, colluders {colluders}: largest error, 19 times in 20", errors[379], "",
                atMost: colluders == 0 ? 0.05 : null);
        }
    }

    /// <summary>
    /// Times private trees in the host of <c>fedactors run</c>, with masks and one thread, beside the same queries without noise
    /// and beside the trees of depth 6 that a run without <c>person-privacy</c> grows.
    /// </summary>
    public static void Time(BenchReport report)
    {
        foreach ((string name, TreeTable all) in Tables(report).Take(1))
        {
            PrivateTrial trial = TrialOf(all, epsilon: 1, colluders: 1);
            TreeTable[] sites = [.. Enumerable.Range(0, all.Rows).GroupBy(row => row % TreeTable.SiteCount).Select(all.Subset)];
            RunOptions run = new RunOptions { RunId = "private", Seed = 1, RoundsMax = 1, CohortSize = 1 }
                .ForQueries(new([.. sites.Select((_, site) => new ClientId(site))], IsMasked: true));
            double[][] rows = RowsOf(all, trial);
            double Seconds(int seed, bool hasNoise)
            {
                var (source, noisy) = trial.Prepare(rows, seed);
                IQueryAnswerer[] answerers = hasNoise ? noisy
                    : [.. sites.Select(site => new NoiselessSite(trial.Study, trial.Agreed, RowsOf(site, trial)))];
                GC.Collect();
                long began = Stopwatch.GetTimestamp();
                QueryOutcome outcome = InProcessQueries.Run(run, default, source, site => answerers[site.Value], 1,
                    new MemoryJournal(), new MemoryModelStore(), observe: null, CancellationToken.None);
                return outcome.Result is null ? double.NaN : Stopwatch.GetElapsedTime(began).TotalSeconds;
            }

            (double Noisy, double Noiseless, double Exact)[] times = [.. Enumerable.Range(0, 5)
                .Select(seed => (Seconds(seed, true), Seconds(seed, false), TimedTraining.Run(sites, 100).Seconds))];
            double seconds = times.Min(each => each.Noisy);
            report.Ours($"{name}: time of private trees over the same without noise",
                seconds / times.Min(each => each.Noiseless), "times", atMost: 1.5);
            report.Ours($"{name}: time of private over exact trees",
                seconds / times.Min(each => each.Exact), "times", atMost: 1.5, note: $"{seconds:0.00} s");
        }
    }

    private static IEnumerable<(string, TreeTable)> Tables(BenchReport report)
    {
        (string Name, string Folder, string File, int Header, int Skipped)[] known =
            [("adult", "tables", "adult.data", 0, 0), ("bank", "tables", "bank-full.csv", 1, 0),
                ("spam", "analyses", "spam.csv", 1, 2)];
        foreach ((string name, string folder, string file, int header, int skipped) in known)
        {
            if (DatasetLocation.Find(folder) is not { } found || !File.Exists(Path.Combine(found, file)))
            {
                report.Skip(name, $"there is no {folder}/{file} under FEDACTORS_DATA");
                continue;
            }

            string[][] rows = [.. File.ReadLines(Path.Combine(found, file)).Skip(header).Where(line => line.Length > 0)
                .Select(line => line.Split([',', ';'], StringSplitOptions.TrimEntries)[skipped..])];
            int[] columns = [.. Enumerable.Range(0, rows[0].Length)];
            yield return (name, TreeTable.Parse([.. columns.Select(at => $"c{at}")], rows, columns, isRegression: false));
        }
    }

    /// <summary>Bounds are 0 or the next power of ten, which stands for a person's rough knowledge of each column.</summary>
    private static PrivateTrial TrialOf(TreeTable table, double epsilon, int colluders)
    {
        static double Above(double value) => value <= 0 ? 0 : Math.Pow(10, Math.Ceiling(Math.Log10(value)));
        IEnumerable<string> declared = table.Columns.Zip(table.Values, (column, values) => column.Levels is { } levels
            ? $"levels.{column.Name} = [{string.Join(',', Enumerable.Range(0, levels.Count))}]"
            : $"bounds.{column.Name} = [{0 - Above(-values.Min())}, {Above(values.Max())}]");
        return new($"model.kind = trees, data.label = {table.Columns[^1].Name}, "
            + $"person-privacy {{ epsilon = {epsilon}, {string.Join(", ", declared)} }}", colluders);
    }

    private static double[][] RowsOf(TreeTable table, PrivateTrial trial)
    {
        double[][] columns = [.. trial.Study.Columns.Select(column => table.Data[column.Name].ToArray())];
        return [.. Enumerable.Range(0, table.Rows).Select(row => (double[])[.. columns.Select(values => values[row]), 1])];
    }

    private static (TreeTable, TreeTable) Split(TreeTable table, int seed)
    {
        (int[] test, int[] train) = TestSplit.Sides(TestSplit.ByPosition(table.Rows, 0.2, (ulong)seed));
        return (table.Subset(train), table.Subset(test));
    }

    private static double Auc(TreeModelFile file, TreeTable test)
    {
        (double below, double pairs) = (0, 0);
        foreach (var tied in new BatchPredictor(file.Model.Trees, file.Model.Features)
            .Margins(test.Data, file.Model.BaseMargins)[0]
            .Zip(test.Values[^1]).GroupBy(row => row.First, row => row.Second).OrderBy(same => same.Key))
        {
            double negatives = tied.Count(label => label == 0);
            (pairs, below) = (pairs + (tied.Sum() * (below + (negatives / 2))), below + negatives);
        }

        return pairs / below / (test.Rows - below);
    }
}
