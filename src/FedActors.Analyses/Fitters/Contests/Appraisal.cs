using FedActors.Analyses.Features;
using FedActors.Analyses.Numerics;
using FedActors.Analyses.SavedModels.AutoModels;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>What the test rows say about the winner, beside its scores.</summary>
/// <param name="Rises">For each of <see cref="ListColumns"/>, the rise of the mean measure when that column is shuffled.</param>
/// <param name="LastValue">The mean squared error, or the error rate, of repeating the last known label.</param>
/// <param name="LastSeason">The same for the label of the latest known season.</param>
internal sealed record Appraisal(long Rows, double[] Rises, double LastValue, double LastSeason)
{
    private const string Sizes = "rows", Shuffled = "rises of the loss", Baselines = "baselines";

    // A site shuffles at most this many rows, and fewer of a wide table.
    private const int SampleMax = 2000, SampleMin = 100, WorkMax = 20_000_000;

    /// <summary>Whether every site could repeat an earlier label for all its test rows.</summary>
    public bool HasBaselines { get; init; }

    /// <summary>Returns the table's columns that have features. The label is among them if its past is.</summary>
    public static string[] ListColumns(FeaturePlan plan) =>
        [.. plan.Features.Select(feature => feature.Column).Concat(plan.Words.Select(words => words.Column)).Distinct()];

    public static SumLayout Layout(FeaturePlan plan) =>
        new SumLayout().Fixed(Sizes, 2).Exact(Shuffled, ListColumns(plan).Length).Exact(Baselines, 2);

    public static void Answer(ContestRows rows, PlannedScorer scorer, SumWriter sum)
    {
        int[] test = rows.Divide(ContestRows.NoFold).Scored;
        if (test is [])
        {
            return;
        }

        sum.Integers(Sizes)[0] = test.Length;
        AddRises(rows, scorer, test, sum.Values(Shuffled));
        sum.Integers(Sizes)[1] = TryAddBaselines(rows, test, sum.Values(Baselines)) ? 0 : 1;
    }

    public static Appraisal Read(FeaturePlan plan, SumReader total)
    {
        (long[] sizes, double[] baselines) = (total.Integers(Sizes), total.Values(Baselines));
        long rows = Math.Max(1, sizes[0]);
        return new Appraisal(
            sizes[0], [.. total.Values(Shuffled).Select(rise => rise / rows)], baselines[0] / rows, baselines[1] / rows)
        {
            HasBaselines = plan.Series is not null && sizes[1] == 0,
        };
    }

    private static void AddRises(ContestRows rows, PlannedScorer scorer, int[] test, Span<double> rises)
    {
        FeaturePlan plan = rows.Basis.Plan;
        int size = Math.Max(
            rows.Data.People.RowsMin(rows.Data.CellMin),
            Math.Clamp(WorkMax / rows.Basis.DenseWidth / (1 + rises.Length), SampleMin, SampleMax));

        // The keys follow from the rows' contents, so the sample and its order are random but repeatable.
        ulong[] keys = rows.HashContents();
        int[] sample = [.. test.OrderBy(row => keys[row]).Take(size)];
        PlannedRows own = rows.Planned.Subset(sample), other = rows.Planned.Subset([.. sample[1..], sample[0]]);
        double[] labels = rows.SelectLabels(sample);
        double intact = scorer.Measure(own, labels);
        foreach ((int at, string column) in ListColumns(plan).Index())
        {
            var shuffled = new PlannedRows(
                own.Count,
                [.. plan.Features.Select((feature, index) => (feature.Column == column ? other : own).Features[index])],
                own.Texts.ToDictionary(text => text.Key, text => text.Key == column ? other.Texts[column] : text.Value),
                column == plan.Label.Column.Name ? other.Levels : own.Levels);
            rises[at] = (scorer.Measure(shuffled, labels) - intact) * test.Length / sample.Length;
        }
    }

    /// <summary>Without a horizon, the labels are known until the site's last training row.</summary>
    private static bool TryAddBaselines(ContestRows rows, int[] test, Span<double> errors)
    {
        FeaturePlan plan = rows.Basis.Plan;
        if (rows.History is not { } history || (plan.Series!.Horizon == 0 && (plan.Label.Classes > 0 || rows.Data.People.Repeat)))
        {
            return false;
        }

        double trainedUntil = rows.Training.Select(row => history.Times[rows.Sources[row]]).DefaultIfEmpty(double.NaN).Max();
        double Miss(double guess, double truth) =>
            plan.Label.Classes > 0 ? Math.Min(1, Math.Abs(guess - truth)) : Math.Pow(guess - truth, 2);
        OrderlessSum lastValue = default, lastSeason = default;
        double unit = Math.Pow(plan.Label.Deviation > 0 ? plan.Label.Deviation : 1, 2);
        foreach (int row in test)
        {
            int source = rows.Sources[row], season = Math.Max(1, plan.Series.Season);
            Track labels = history.TrackOf(plan.Label.Column.Name, source);
            double time = history.Times[source], origin = plan.Series.Horizon > 0 ? history.OriginOf(source) : trainedUntil;
            double last = labels.Latest(origin);
            double repeated = labels.Near(time - (season * Math.Ceiling(((time - origin) / season) - 1e-9)), origin);
            last = double.IsNaN(last) ? plan.Label.Mean : last;
            lastValue.Add(Miss(last, rows.Labels[row]) / unit);
            lastSeason.Add(Miss(double.IsNaN(repeated) ? last : repeated, rows.Labels[row]) / unit);
        }

        (errors[0], errors[1]) = (lastValue.Value * unit, lastSeason.Value * unit);
        return true;
    }
}
