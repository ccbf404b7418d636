using System.Diagnostics;
using FedActors.Bench.Harness;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Options;
using nietras.SeparatedValues;

namespace FedActors.Bench.Tables;

/// <summary>Compares reading CSV tables with the Sep library, which only splits rows into fields.</summary>
internal static class TableBench
{
    private const double MebiBytes = 1 << 20;

    /// <summary>
    /// Reads a million and 100,000 rows of 30 columns. The speed is based on the processor time of all threads.
    /// </summary>
    public static void Long(BenchReport report)
    {
        int rows = report.IsQuick ? 100_000 : 1_000_000;
        using var files = new TableFiles();
        string small = files.Write(rows / 10, 30), large = files.Write(rows, 30);
        Read(small);
        (double least, double little) = Best(3, () => Read(small));
        double before = Process.GetCurrentProcess().PeakWorkingSet64;
        (double most, double matrix) = Best(1, () => Read(large));
        double peak = Process.GetCurrentProcess().PeakWorkingSet64;
        (double passing, _) = Best(2, () => Split(large));

        double size = new FileInfo(large).Length / 1e6;
        report.Ours($"{rows:#,0} rows x 30 columns, type inference and reading", size / most, "MB/s a core", atLeast: 150);
        report.Peer("Sep splits the same file into fields", size / passing, "MB/s a core",
            "does not parse numbers or infer types");
        report.Ours("peak memory relative to the float32 matrix", (peak - Math.Min(before, 60 * MebiBytes)) / matrix, "times", atMost: 2);
        report.Ours("time ratio for ten times the rows", most / least, "times", atMost: 11);
        GC.KeepAlive(little);
    }

    public static void Wide(BenchReport report)
    {
        const int Columns = 60_000;
        using var files = new TableFiles();
        string narrow = files.Write(100, Columns / 10), wide = files.Write(100, Columns);
        Read(narrow);
        (double least, _) = Best(3, () => Read(narrow));
        (double most, _) = Best(3, () => Read(wide));
        report.Ours($"{Columns:#,0} columns x 100 rows", most, "s");
        report.Ours("time ratio for ten times the columns", most / least, "times", atMost: 11);
    }

    /// <summary>Reads a table as a run does and returns the size of its matrix in bytes.</summary>
    private static double Read(string path)
    {
        var options = new TableOptions { Label = "y" };
        Table table = Table.Open(path, options, isReadNext: true);
        return table.Read(SchemaFit.Of(table.Profile, options)).Examples.Features.Length * (double)sizeof(float);
    }

    private static double Split(string path)
    {
        using SepReader reader = Sep.New(',').Reader(options => options with { Unescape = true }).FromFile(path);
        long characters = 0;
        foreach (SepReader.Row row in reader)
        {
            for (int i = 0; i < row.ColCount; i++)
            {
                characters += row[i].Span.Length;
            }
        }

        return characters;
    }

    private static (double Seconds, double Result) Best(int tries, Func<double> work)
    {
        (double Seconds, double Result) best = (double.MaxValue, 0);
        for (int i = 0; i < tries; i++)
        {
            TimeSpan begin = Process.GetCurrentProcess().TotalProcessorTime;
            double result = work();
            double seconds = (Process.GetCurrentProcess().TotalProcessorTime - begin).TotalSeconds;
            best = seconds < best.Seconds ? (seconds, result) : best;
        }

        return best;
    }
}
