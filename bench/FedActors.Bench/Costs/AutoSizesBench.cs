using FedActors.Bench.Harness;
using FedActors.Bench.Quality;

namespace FedActors.Bench.Costs;

/// <summary>Runs <c>model.kind = auto</c> in one process, on tables that are large in one direction.</summary>
internal static class AutoSizesBench
{
    public static void Growth(BenchReport report)
    {
        if (!ScaledTable.CanRun(report))
        {
            return;
        }

        var usual = new ScaledTable(2000, 10, Classes: 2, Sites: 4);
        Cost first = Measure(usual, isScored: false);
        report.Ours($"{usual}", first.Seconds, "s", note: $"{first.Bytes / 1e6:0} MB");
        (string Direction, ScaledTable Table)[] larger =
        [
            ("rows", usual with { Rows = 20_000 }), ("columns", usual with { Columns = 100 }),
            ("classes", usual with { Classes = 20 }), ("sites", usual with { Sites = 40 }),
        ];
        foreach ((string direction, ScaledTable table) in larger.Take(report.IsQuick ? 1 : larger.Length))
        {
            Cost cost = Measure(table, isScored: false);
            report.Ours($"ten times the {direction}: time", cost.Seconds / first.Seconds, "times", atMost: 11);
            report.Ours($"ten times the {direction}: memory", cost.Bytes / first.Bytes, "times", atMost: 11);
        }
    }

    public static void Columns(BenchReport report) => ReportExtreme(report, new(200, 20_000) { IsLinear = true });

    public static void Classes(BenchReport report) => ReportExtreme(report, new(6400, 20, Classes: 200) { IsLinear = true });

    public static void Sites(BenchReport report) => ReportExtreme(report, new(20_000, 10, Sites: 500));

    private static void ReportExtreme(BenchReport report, ScaledTable table)
    {
        if (ScaledTable.CanRun(report))
        {
            Cost cost = Measure(table, isScored: true);
            report.Ours($"{table}", cost.Seconds, "s", atMost: 300, note: $"{cost.Bytes / 1e6:0} MB");
            report.Ours("its log loss over the pooled reference's", cost.LossRatio, "times", atMost: 1.05);
        }
    }

    private static Cost Measure(ScaledTable table, bool isScored) => AutoLimitsBench.InFolder(folder =>
    {
        table.Write(folder);
        string files = string.Join(", ", Enumerable.Range(0, table.Sites).Select(site => $"s{site}.csv"));
        File.WriteAllText(
            Path.Combine(folder, "run.conf"),
            $"model.kind = auto\ndata {{ source = csv, csv {{ label = outcome, files = [{files}] }} }}");
        (double seconds, double bytes) = MeasuredCommand.Run(folder, "run", "run.conf", "--out", "out", "--json");
        string model = Path.Combine(folder, "out", "model.safetensors");
        return new Cost(seconds, bytes, isScored ? ScaledTable.Score(folder, model) / table.TrainPooled(folder).Loss : null);
    });

    private sealed record Cost(double Seconds, double Bytes, double? LossRatio);
}
