using FedActors.Analyses.Features;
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

    /// <summary>The mean squared error of each series' mean until the origin; null unless the plan smooths its label.</summary>
    public double? EarlierMean { get; init; }

    /// <inheritdoc cref="TrainingResult.Steps"/>
    public StepError[]? Steps { get; init; }

    /// <inheritdoc cref="PlannedCopies.Read"/>
    public ColumnShare? ClosestCopy { get; init; }

    /// <summary>Returns the table's columns that have features. The label is among them if its past is.</summary>
    public static string[] ListColumns(FeaturePlan plan) =>
        [.. plan.Features.Select(feature => feature.Column).Concat(plan.Words.Select(words => words.Column)).Distinct()];

    public static SumLayout Layout(FeaturePlan plan)
    {
        SumLayout layout = new SumLayout().Fixed(SumTopic.Appraisal, Sizes, 2)
            .Exact(SumTopic.Appraisal, Shuffled, ListColumns(plan).Length)
            .Exact(SumTopic.Appraisal, Baselines, plan.Smoothing is null ? 2 : 3);
        return PlannedCopies.AddTo(StepScoring.AddTo(layout, plan), plan);
    }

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
        StepScoring.Answer(rows, scorer, test, sum);
        PlannedCopies.Answer(rows, test, sum);
    }

    public static Appraisal Read(FeaturePlan plan, SumReader total)
    {
        (long[] sizes, double[] baselines) = (total.Integers(Sizes), total.Values(Baselines));
        long rows = Math.Max(1, sizes[0]);
        return new Appraisal(
            sizes[0], [.. total.Values(Shuffled).Select(rise => rise / rows)], baselines[0] / rows, baselines[1] / rows)
        {
            HasBaselines = plan.Series is not null && sizes[1] == 0,
            EarlierMean = baselines is [_, _, var ofMean] ? ofMean / rows : null,
            Steps = StepScoring.Read(plan, total),
            ClosestCopy = PlannedCopies.Read(plan, total, rows),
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
        Func<int[], double> swap = scorer.PrepareSwaps(own, other, labels);
        ILookup<string, int> features = Enumerable.Range(0, plan.Features.Count).ToLookup(at => plan.Features[at].Column);
        double MeasureWhole(string column)
        {
            var shuffled = new PlannedRows(
                own.Count,
                [.. plan.Features.Select((feature, index) => (feature.Column == column ? other : own).Features[index])],
                own.Texts.ToDictionary(text => text.Key, text => text.Key == column ? other.Texts[column] : text.Value),
                column == plan.Label.Column.Name ? other.Levels : own.Levels);

            // The label's past acts mainly through the smoothed forecast, which another row's replaces.
            double[] targets = column == plan.Label.Column.Name && own.Simple is { } simple
                ? [.. labels.Select((label, row) => label - simple[row].ToCorrection(other.Simple![row].Smoothed))]
                : labels;
            return scorer.Measure(shuffled, targets);
        }

        foreach ((int at, string column) in ListColumns(plan).Index())
        {
            bool hasOnlyFeatures = column != plan.Label.Column.Name && !own.Texts.ContainsKey(column);
            double shuffled = hasOnlyFeatures ? swap([.. features[column]]) : MeasureWhole(column);
            rises[at] = (shuffled - intact) * test.Length / sample.Length;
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
        List<double> lastValue = [], lastSeason = [], mean = [];
        foreach (int row in test)
        {
            int source = rows.Sources[row];
            Track labels = history.TrackOf(plan.Label.Column.Name, source);
            double origin = plan.Series.Horizon > 0 ? history.OriginOf(source) : trainedUntil;
            double Miss(double guess) =>
                StepScoring.MeasureMiss(plan.Label, double.IsNaN(guess) ? plan.Label.Mean : guess, rows.Outcomes[row]);
            lastValue.Add(Miss(labels.Latest(origin)));
            lastSeason.Add(Miss(labels.RepeatSeason(history.Times[source], origin, plan.Series.MainCycle)));
            mean.Add(Miss(labels.Mean(origin, int.MaxValue)));
        }

        // Sorted terms have the same sum in any order of the rows.
        double[] sums = [lastValue.Order().Sum(), lastSeason.Order().Sum(), mean.Order().Sum()];
        sums.AsSpan(..errors.Length).CopyTo(errors);
        return true;
    }
}
