using System.Diagnostics;
using System.Globalization;
using System.Text.Json;

namespace FedActors.Bench.Harness;

/// <summary>
/// Compares this build with another checkout. The two alternate, because a machine's speed varies from minute to minute.
/// </summary>
internal static class Comparison
{
    private const string Program = "artifacts/bin/FedActors.Bench/release/FedActors.Bench.dll";

    /// <returns>False if a benchmark has failed.</returns>
    public static bool Run(BenchArguments arguments, string checkout)
    {
        string other = Path.GetFullPath(Path.Combine(checkout, Program));
        if (!File.Exists(other))
        {
            Console.Error.WriteLine($"bench: {other} is missing. Run `./fedactors bench --list` in {checkout} first, which builds it.");
            return false;
        }

        List<BenchRow> here = [], there = [];
        bool isComplete = true;
        foreach (Benchmark benchmark in arguments.Benchmarks)
        {
            for (int turn = 1; turn <= arguments.Turns; turn++)
            {
                Console.Error.WriteLine($"bench: {benchmark.Name}, turn {turn} of {arguments.Turns}");
                isComplete &= Measure(other, checkout, benchmark, arguments.IsQuick, there);
                isComplete &= Measure(Path.Combine(AppContext.BaseDirectory, Path.GetFileName(Program)), "", benchmark, arguments.IsQuick, here);
            }
        }

        foreach (IGrouping<(string, string), BenchRow> rows in here.GroupBy(row => (row.Benchmark, row.What)))
        {
            double[] own = Values(rows), others = Values(there.Where(row => (row.Benchmark, row.What) == rows.Key));
            string note = own.Length == 0 || others.Length == 0 || Median(others) == 0 ? List(own) : string.Create(
                CultureInfo.InvariantCulture, $"{Median(own) / Median(others):0.00} times the other checkout's median; this "
                    + $"checkout {List(own)}; other checkout {List(others)}");
            Console.Out.WriteLine((rows.First() with { Value = own.Length == 0 ? null : Median(own), Note = note }).Text);
        }

        return isComplete;
    }

    private static bool Measure(string program, string directory, Benchmark benchmark, bool isQuick, List<BenchRow> rows)
    {
        string[] arguments = [program, benchmark.Name, "--json", .. isQuick ? ["--quick"] : Array.Empty<string>()];
        using Process bench = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true, WorkingDirectory = directory })!;
        string output = bench.StandardOutput.ReadToEnd();
        bench.WaitForExit();
        if (output.Length > 0)
        {
            using JsonDocument result = JsonDocument.Parse(output);
            rows.AddRange(result.RootElement.GetProperty("rows").Deserialize<BenchRow[]>(BenchJson.Pretty)!);
        }

        return bench.ExitCode == 0;
    }

    private static double[] Values(IEnumerable<BenchRow> rows) => [.. rows.Select(row => row.Value).OfType<double>()];

    private static double Median(double[] values)
    {
        double[] sorted = [.. values.Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }

    private static string List(double[] values) => string.Join(", ", values.Select(value => value.ToString("0.###", CultureInfo.InvariantCulture)));
}
