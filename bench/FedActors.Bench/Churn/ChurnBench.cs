using FedActors.Bench.Harness;

namespace FedActors.Bench.Churn;

/// <summary>
/// Measures the accuracy that automatic training loses if sites die, join, work in shifts or send noise. A cell is one model,
/// one kind of sites, and one kind of masks. Its figure is the mean over the random seeds.
/// </summary>
internal static class ChurnBench
{
    private static readonly (string Name, string Settings)[] Models =
    [
        ("softmax", "kind = softmax"),
        ("dense", "kind = mlp, hidden = [32]"),
        ("cnn", "kind = cnn, layers = [\"conv 6 3x3\"]"),
    ];

    private static readonly (string Name, string Settings)[] Masks =
    [
        ("plain", "encryption = none"),
        ("default", "encryption = auto"),
        ("masked", "encryption = secagg-plus, dropout-rate = 0"),
    ];

    public static void Run(BenchReport report)
    {
        if (BenchData.FindFashionMnist() is not { } folder)
        {
            report.Skip("churn", "there is no fashion-mnist under FEDACTORS_DATA");
            return;
        }

        var sites = new ChurnSites(folder);
        List<(string Cell, ChurnGap Gap)> gaps = [];
        List<bool> accusations = [];
        foreach (var (cell, model, difference, masks, seed) in
            from model in Models
            from difference in Enum.GetValues<SiteDifference>()
            from masks in Masks
            from seed in Enumerable.Range(1, report.IsQuick ? 1 : 3)
            let cell = $"{model.Name}, {difference}, {masks.Name}".ToLowerInvariant()
            where ChurnGap.IsChosen(report, cell, "dense, skewed, plain")
            select (cell, model.Settings, difference, masks, seed))
        {
            using var trial = new ChurnTrial(model, masks.Settings, sites.Divide(difference, seed), seed);
            ChurnGap[] found = [.. Measure(trial, isMasked: masks != Masks[0])];
            report.Progress($"{cell}, seed {seed}: {trial.AllPresent:0.0} % in {trial.Rounds} rounds; points lost: "
                + string.Join(' ', found.Select(gap => $"{gap.Value:0.0}")));
            gaps.AddRange(found.Select(gap => (cell, gap)));
            accusations.AddRange(trial.Accusations);
        }

        if (gaps is [])
        {
            return;
        }

        ChurnGap.Report(report, gaps);
        report.Ours("sound runs that accuse a site", 100.0 * accusations.Count(accuses => accuses) / accusations.Count, "%",
            atMost: 1, note: $"{accusations.Count} runs");
    }

    private static IEnumerable<ChurnGap> Measure(ChurnTrial trial, bool isMasked)
    {
        foreach (int percent in (int[])[2, 30, 70])
        {
            double share = percent / 100.0, reached = trial.Die(share, protects: true);
            double better = Math.Max(trial.Stop(share), trial.Die(share, protects: false));
            yield return new($"dies at {percent} %, below stopping or continuing unprotected", better - reached, WorstMax: 1);
            yield return new(
                $"dies at {percent} %, below all present", trial.AllPresent - reached, MedianMax: percent < 30 ? null : 3);
        }

        yield return new("joins at 50 %, below all present", trial.AllPresent - trial.JoinHalfway(), WorstMax: 2);
        yield return new("sends noise, below the run without it", trial.LeaveOutNoisySite() - trial.SendNoise(), WorstMax: 2);
        if (!isMasked)
        {
            (double inShort, double inLong) = (trial.WorkInShifts(areLong: false), trial.WorkInShifts(areLong: true));
            yield return new("short shifts, below all present", trial.AllPresent - inShort, MedianMax: 5);
            yield return new("long shifts, below all present", trial.AllPresent - inLong, MedianMax: 5);
        }
    }
}
