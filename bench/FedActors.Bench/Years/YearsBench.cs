using System.Diagnostics;
using FedActors.Bench.Harness;
using FedActors.Bench.Tables;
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

    /// <summary>Compares the second and the hundredth month. Medians of ten months keep a month's events out of it.</summary>
    public static void Age(BenchReport report)
    {
        double[] Play(int seed, int months)
        {
            using var year = new PlayedYear(seed, new()) { LossRate = 0 };
            return [.. Enumerable.Range(1, months).Select(month =>
            {
                long start = Stopwatch.GetTimestamp();
                year.PlayMonth(month);
                return Stopwatch.GetElapsedTime(start).TotalMilliseconds;
            })];
        }

        Play(seed: 1, months: 30);
        double[] times = Play(seed: 3, months: 104);
        report.Ours("three sites' reviews, guards and sums in the second month", times[1..11].Order().ElementAt(5), "ms");
        report.Ours("the same in the hundredth month, when the tables are eight times as long",
            times[^10..].Order().ElementAt(5), "ms");
    }
}
