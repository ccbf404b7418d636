using System.Diagnostics;
using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;
using FedActors.Bench.Python;
using FedActors.Bench.Tables;
using FedActors.Data.Options;
using FedActors.Data.Requests;
using FedActors.Data.Sources;
using FedActors.Data.Tables;
using FedActors.Sites.Ledgers;
using Shared.Years;

namespace FedActors.Bench.Years;

/// <summary>Checks a site's record of rows and its guard over drawn years, and measures what they cost.</summary>
internal static class YearsBench
{
    private const int Months = 12, Columns = 30;

    public static void Audit(BenchReport report)
    {
        var totals = new YearTotals();
        int years = report.IsQuick ? 4 : 50;
        for (int seed = 1; seed <= years; seed++)
        {
            using var year = new PlayedYear(seed, totals);
            for (int month = 1; month <= Months; month++)
            {
                year.PlayMonth(month);
            }
        }

        totals.ClosePairs.Concat(totals.SeenRows).Concat(totals.Refusals).ToList().ForEach(report.Progress);
        report.Ours($"{years} years: pairs of a site's answers that differ by one to four people", totals.ClosePairs.Count, "pairs",
            atMost: 0, note: $"of {totals.Pairs:#,0}");
        report.Ours("rows called unseen that the model was trained on", totals.SeenRows.Count, "rows", atMost: 0,
            note: $"of {totals.CalledUnseen:#,0}");
        report.Ours("unseen test rows that are called unseen", 100.0 * totals.CalledUnseen / totals.Unseen, "%");
        report.Ours("new rows in use by the following month", 100.0 * totals.NewRowsInUse / totals.NewRows, "%", atLeast: 95);
        report.Ours("runs that a site has refused", totals.Refusals.Count, "runs", atMost: 0);
        report.Ours("lost or restored states that were not reported", totals.Losses - totals.ReportedLosses, "states", atMost: 0,
            note: $"of {totals.Losses}");
        report.Ours("answers of a site that could not recognise its rows", totals.Unrecognised, "answers");
    }

    /// <summary>Reports the figures of <c>retrained_years.py</c>, which retrains on real processes.</summary>
    public static void Retrain(BenchReport report)
    {
        string[] size = report.IsQuick ? ["--years", "1", "--months", "6"] : [];
        foreach (ScriptFigure figure in ScriptFigure.Measure("Years", "retrained_years.py", [Programs.Cli, .. size])[0])
        {
            report.Ours(figure.What, figure.Value, figure.Unit, figure.AtLeast, figure.AtMost, figure.Note);
        }
    }

    /// <summary>Each export is sorted the other way, adds 1 to every value of its first column, and has 1 % more rows.</summary>
    public static void Recognise(BenchReport report)
    {
        int rows = report.IsQuick ? 100_000 : 1_000_000;
        using var files = new TableFiles();
        string path = files.Write(rows + (rows / 100), Columns), state = $"{path}.state";
        string[] lines = File.ReadAllLines(path);
        var data = new DataOptions { Source = DataSource.Csv, Csv = new() { File = path, Table = new() { Label = "y" } } };
        (double Reading, double Recognising, ulong[] Ids) Open(IEnumerable<string> export)
        {
            File.WriteAllLines(path, export.Prepend(lines[0]));
            long start = Stopwatch.GetTimestamp();
            using SiteRows source = SiteRows.Open(data, DataRequest.None);
            source.Table.Read(SchemaFit.Of(source.Table.Profile, source.Table.Options));
            double reading = Stopwatch.GetElapsedTime(start).TotalSeconds;
            ulong[] ids = new RowRecord(state).Recognise(source.Source).Ids;
            return (reading, Stopwatch.GetElapsedTime(start).TotalSeconds - reading, ids);
        }

        static string Raise(string line) =>
            $"{int.Parse(line.AsSpan(0, line.IndexOf(',')), provider: null) + 1}{line[line.IndexOf(',')..]}";

        var first = Open(lines.Skip(1).Take(rows));
        var second = Open(lines.Skip(1).Reverse().Select(Raise));
        double reading = Math.Min(first.Reading, second.Reading);
        report.Limit($"reading {rows:#,0} rows x {Columns} columns", reading, "s");
        report.Ours("recording them, over reading", first.Recognising / reading, "times", atMost: 2);
        report.Ours("recognising them sorted, aged and grown, over reading", second.Recognising / reading, "times", atMost: 2);
        int kept = first.Ids.Zip(Enumerable.Reverse(second.Ids)).Count(ids => ids.First == ids.Second);
        report.Ours("rows that keep their ids", 100.0 * kept / rows, "%", atLeast: 100);
    }

    /// <summary>
    /// The same tables go on with empty records, so that their growth is not taken for the cost of the history. Each figure is the
    /// median of seven months.
    /// </summary>
    public static void Age(BenchReport report)
    {
        int months = report.IsQuick ? 20 : 100;
        using var year = new PlayedYear(seed: 3, new()) { LossRate = 0, AsksForMeans = false };
        double Play(int first, int count) =>
            Enumerable.Range(first, count).Select(month => year.PlayMonth(month).TotalMilliseconds).Order().ElementAt(count / 2);

        Play(1, months - 4);
        double late = Play(months - 3, 7);
        year.StartAfresh();
        Play(months + 4, 1);
        double early = Play(months + 5, 7);
        report.Limit("a second run of one stump at three sites, in one process", early, "ms");
        report.Ours($"run {months} over that", late / early, "times", atMost: 1.2);
    }
}
