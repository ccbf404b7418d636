using System.Globalization;
using System.Text.Json;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Quality;

/// <summary>
/// How often the intervals of <c>model.kind = auto</c> hold on dependent rows, and how its cost grows with the rows.
/// </summary>
internal static class AutoLimitsBench
{
    private const string Run = "model.kind = auto\npartition.kind = natural\n"
        + "data { source = csv, csv { file = sites.csv, label = y, key = site } }\n";

    public static void Intervals(BenchReport report)
    {
        int trials = report.IsQuick ? 3 : 100;
        foreach (bool hasGroups in (bool[])[true, false])
        {
            int held = Enumerable.Range(0, trials).Count(seed => InFolder(folder => Holds(folder, seed, hasGroups)));
            string name = $"95 % intervals that hold, {(hasGroups ? "groups" : "series")}";
            report.Ours(name, 100.0 * held / trials, "%", atLeast: report.IsQuick ? null : 88, atMost: report.IsQuick ? null : 99,
                note: $"{trials} tables");
        }
    }

    /// <summary>One process holds all three sites, so its memory bounds that of a node.</summary>
    public static void Scale(BenchReport report)
    {
        int rows = report.IsQuick ? 600 : 15_000;
        (double Seconds, double Bytes) small = InFolder(folder => TrainOnText(folder, rows));
        (double Seconds, double Bytes) large = InFolder(folder => TrainOnText(folder, 10 * rows));
        report.Ours($"time for {10 * rows} rows with text, over {rows}", large.Seconds / small.Seconds, "times", atMost: 11,
            note: $"{large.Seconds:0.0} s beside {small.Seconds:0.0} s");
        report.Ours($"memory for {10 * rows} rows with text, over {rows}", large.Bytes / small.Bytes, "times", atMost: 11,
            note: $"{large.Bytes / 1e6:0} MB beside {small.Bytes / 1e6:0} MB");
    }

    public static T InFolder<T>(Func<string, T> work)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("fedactors-quality-");
        try
        {
            return work(folder.FullName);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static double Normal(Random random) =>
        Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(2 * Math.PI * random.NextDouble());

    /// <summary>Compares a run's interval with its model's error on many further rows.</summary>
    private static bool Holds(string folder, int seed, bool hasGroups)
    {
        var random = new Random(seed);
        string file = Path.Combine(folder, "run.conf"), fresh = Path.Combine(folder, "fresh.csv");
        string units = hasGroups
            ? "data.csv.group = machine, data.ignored = [step]"
            : "data { time-column = step, ignored = [step, machine] }";
        File.WriteAllText(file, $"{Run}model.candidates = [linear]\ndata {{ regression = true, test-share = 0.2 }}\n{units}");
        File.WriteAllLines(Path.Combine(folder, "sites.csv"), DrawReadings(random, rowsPerSite: 600, hasGroups));
        File.WriteAllLines(fresh, DrawReadings(random, rowsPerSite: 10_000, hasGroups));

        string output = Path.Combine(folder, "out");
        JsonElement score = JsonElement.Parse(WarmCommands.Run("run", file, "--out", output, "--json"))
            .GetProperty("summary").GetProperty("scores")[0];
        string predictions = Path.Combine(folder, "predictions.csv");
        WarmCommands.Run("predict", "--model", output, "--data", fresh, "--to", predictions);
        double truth =
            Math.Sqrt(ReadColumn(predictions, "prediction").Zip(ReadColumn(fresh, "y"), (a, b) => (a - b) * (a - b)).Average());
        return score.GetProperty("lower").GetDouble() <= truth && truth <= score.GetProperty("upper").GetDouble();
    }

    private static IEnumerable<double> ReadColumn(string file, string name)
    {
        int column = Array.IndexOf(File.ReadLines(file).First().Split(','), name);
        return File.ReadLines(file).Skip(1).Select(line => double.Parse(line.Split(',')[column], CultureInfo.InvariantCulture));
    }

    /// <summary>An unrecorded error belongs to each machine of 20 rows, or fades with a time constant of 10 rows.</summary>
    private static IEnumerable<string> DrawReadings(Random random, int rowsPerSite, bool hasGroups)
    {
        const double Memory = 0.9;
        yield return "site,machine,step,load,y";
        for (int site = 0; site < 3; site++)
        {
            double error = Normal(random);
            for (int row = 0; row < rowsPerSite; row++)
            {
                if (!hasGroups)
                {
                    error = (Memory * error) + (Math.Sqrt(1 - (Memory * Memory)) * Normal(random));
                }
                else if (row % 20 == 0)
                {
                    error = Normal(random);
                }

                double load = Normal(random), label = (2 * load) + error + (0.5 * Normal(random));
                yield return string.Create(
                    CultureInfo.InvariantCulture, $"s{site},m{site}-{row / 20},{row},{load:0.000},{label:0.000}");
            }
        }
    }

    private static (double Seconds, double Bytes) TrainOnText(string folder, int rows)
    {
        var random = new Random(1);
        string DrawRow(int row)
        {
            // Word frequencies fall with their rank, as in natural text.
            int[] words = [.. Enumerable.Range(0, 20).Select(_ => (int)Math.Pow(30_000, random.NextDouble()))];
            double size = Normal(random), risk = size + Normal(random) + words.Sum(word => (word % 7 == 0 ? 0.6 : 0) - 0.07);
            string text =
                string.Join(' ', words.Select(word => string.Concat($"{word}".Select(digit => (char)(digit - '0' + 'k')))));
            return string.Create(
                CultureInfo.InvariantCulture, $"s{row % 3},{size:0.000},{random.Next(90)},{text},{(risk > 0 ? "yes" : "no")}");
        }

        return Train(folder, ["site,size,age,text,y", .. Enumerable.Range(0, rows).Select(DrawRow)]);
    }

    private static (double Seconds, double Bytes) Train(string folder, string[] table)
    {
        File.WriteAllText(Path.Combine(folder, "run.conf"), Run);
        File.WriteAllLines(Path.Combine(folder, "sites.csv"), table);
        return MeasuredCommand.Run(folder, "run", "run.conf", "--out", "out");
    }
}
