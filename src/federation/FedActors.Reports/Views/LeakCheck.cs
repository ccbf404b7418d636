namespace FedActors.Reports.Views;

/// <summary>
/// Detects label leakage in a model of a table: decides whether a score is suspiciously close to perfect, and finds the column
/// that probably leaks the label.
/// </summary>
/// <param name="measureReliance">Called only for a nearly perfect score. See <see cref="MeasureReliance"/>.</param>
internal sealed class LeakCheck(ModelCard card, Func<ColumnReliance?> measureReliance)
{
    /// <summary>The minimum number of rows for the check. With fewer rows, a perfect score too often occurs by chance.</summary>
    public const int RowsMin = 10;

    // A high score is suspicious if one or two columns have these shares of the effect of all columns.
    public const double HighScore = 0.98;
    private const double OneColumnShare = 0.6, TwoColumnsShare = 0.85;

    // A perfect score on enough test rows is always suspicious.
    private const double PerfectScore = 0.999;
    private const int PerfectRowsMin = 50;

    // A loss is suspicious below this share of the class entropy, which a calibrated model with an AUC of 0.98 has.
    private const double LossShareMax = 0.3;

    /// <summary>Returns null if there is no model, or if only its training script can evaluate it.</summary>
    public static ColumnReliance? MeasureReliance(ModelCard card, Func<ModelVector?> loadModel)
    {
        try
        {
            if (card.Architecture is null || loadModel() is not { } tensors)
            {
                return null;
            }

            return ColumnReliance.Of(TrainedModel.Of(tensors, card, "the model"));
        }
        catch (MalformedInputException)
        {
            return null;
        }
    }

    /// <summary>Checks the model's metrics and, unless they have an AUC or R2 of enough rows, also the last round's.</summary>
    public LeakWarning? Find(Measurement? measured, RoundRecord? last)
    {
        if (card.Schema is not { Columns.Count: > 0 } schema)
        {
            return null;
        }

        if (measured is not null && Check(measured, schema.Label) is { } warning)
        {
            return warning;
        }

        bool isConclusive = measured?.Metrics is { Examples: >= RowsMin } metrics && ReadScore(metrics) is not null;
        return isConclusive || last is null ? null : Check(ReadRound(last, schema.Label), schema.Label);
    }

    /// <summary>Accuracy and loss are no such score: they can look good merely because one class is rare.</summary>
    private static double? ReadScore(ModelMetrics metrics) => metrics.Auc ?? metrics.R2;

    private Measurement ReadRound(RoundRecord record, SchemaLabel label)
    {
        RoundMetrics round = record.Metrics;

        // Sites measure the model that a round starts from.
        int modelRound = round.MeasuredOn == "train" ? record.Round.Value - 1 : record.Round.Value;
        if (label.IsClass)
        {
            var ofClasses = new ModelMetrics { Examples = 0, Accuracy = round.Accuracy, Loss = round.Loss };
            return new(ofClasses, round.MeasuredOn, modelRound);
        }

        // The schema lacks the deviation of a label that is not scaled. A nearly perfect model's predictions vary as much.
        double? variance = label.Deviation != 1 ? label.Deviation * label.Deviation : measureReliance()?.Variance;
        var metrics = new ModelMetrics { Examples = 0, R2 = 1 - (round.Loss / variance), IsApproximate = true };
        return new(metrics, round.MeasuredOn, modelRound);
    }

    private LeakWarning? Check(Measurement measured, SchemaLabel label)
    {
        ModelMetrics metrics = measured.Metrics;
        if (metrics.Examples is > 0 and < RowsMin || !MayBeHigh(metrics))
        {
            return null;
        }

        ColumnReliance? reliance = measureReliance();
        int dominant = reliance is not null && IsHigh(metrics, reliance) ? CountDominant(reliance) : 0;

        // Any score on training rows can look good because of memorisation.
        bool isPerfect = ReadScore(metrics) >= PerfectScore && measured.On == "test" && metrics.Examples >= PerfectRowsMin;
        if (dominant == 0 && !isPerfect)
        {
            return null;
        }

        return LeakText.Describe(measured, label.Name, suspects: [.. reliance?.Columns.Take(Math.Max(1, dominant)) ?? []]);
    }

    private static bool MayBeHigh(ModelMetrics metrics)
    {
        if (ReadScore(metrics) is { } score)
        {
            return score >= HighScore;
        }

        return metrics.Accuracy >= HighScore || metrics.Loss <= LossShareMax * Math.Log(2);
    }

    /// <summary>Without an AUC or R2, the errors must be far below those of a guess from the class frequencies.</summary>
    private static bool IsHigh(ModelMetrics metrics, ColumnReliance reliance)
    {
        if (ReadScore(metrics) is not null)
        {
            return true;
        }

        double rare = Math.Min(reliance.OtherAnswers, 0.5);
        double entropy = -(rare * Math.Log(rare)) - ((1 - rare) * Math.Log(1 - rare));
        bool hasFewErrors = metrics.Accuracy >= HighScore && 5 * (1 - metrics.Accuracy) < rare;
        return rare >= 0.05 && (hasFewErrors || metrics.Loss <= LossShareMax * entropy);
    }

    /// <summary>Returns the number of columns that dominate the predictions: 1, 2, or 0 if they depend on many columns.</summary>
    private static int CountDominant(ColumnReliance reliance)
    {
        if (reliance.Columns is [var first, var second, _, _, _, ..]
            && first.Share + second.Share >= TwoColumnsShare
            && second.Share >= first.Share / 2)
        {
            return 2;
        }

        return reliance.Columns is [{ Share: >= OneColumnShare }, _, ..] ? 1 : 0;
    }
}
