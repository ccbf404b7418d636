namespace FedActors.Reports.Summaries;

/// <summary>
/// Detects label leakage: decides whether a score is suspiciously close to perfect, and finds the column that probably leaks
/// the label.
/// </summary>
internal static class LeakCheck
{
    // A score of at least High is suspicious if one or two columns dominate the model. A score of at least Perfect is always
    // suspicious.
    private const double High = 0.98, Perfect = 0.999, OneColumn = 0.6, TwoColumns = 0.85;

    // The threshold below which a loss is suspicious, as a fraction of the class entropy. It is the cross-entropy of a
    // calibrated model with an AUC of 0.98.
    private const double LossShareMax = 0.3;

    /// <summary>The minimum number of rows for the check. With fewer rows, a perfect score too often occurs by chance.</summary>
    public const int RowsMin = 10;

    private const int PerfectRowsMin = 50;

    /// <summary>
    /// Returns a label leakage warning, or null if the score is not suspicious or the model was not trained on tabular data.
    /// </summary>
    /// <param name="metrics">The scores. <see cref="ModelMetrics.Examples"/> is 0 if the number of rows is unknown.</param>
    /// <param name="measuredOn">The data on which the scores were measured: <c>test</c> or <c>train</c>.</param>
    /// <param name="round">The round that produced the evaluated model.</param>
    /// <param name="model">Loads the model; called only for a nearly perfect score.</param>
    public static LeakWarning? Of(ModelMetrics metrics, string? measuredOn, int round, ModelCard card, Func<ModelVector?> model)
    {
        // Accuracy and loss can look good merely because one class is rare. Any score on training rows can look good because of
        // memorisation.
        double? score = metrics.Auc ?? metrics.R2;
        bool mayBeHigh = score is null ? metrics.Accuracy >= High || metrics.Loss <= LossShareMax * Math.Log(2) : score >= High;
        if (card.Schema is not { Columns.Count: > 0 } schema || metrics.Examples is > 0 and < RowsMin || !mayBeHigh)
        {
            return null;
        }

        bool isPerfect = score >= Perfect && measuredOn == "test" && metrics.Examples >= PerfectRowsMin;
        ColumnReliance? reliance = RelianceOf(card, model);
        int count = reliance is not null && (score is not null || BeatsOneAnswer(metrics, reliance.OtherAnswers)) ? Dominant(reliance) : 0;
        if (count == 0 && !isPerfect)
        {
            return null;
        }

        string about = metrics.IsApproximate ? "about " : "";
        string figure = metrics.Auc is not null ? $"AUC {about}{MetricText.Score(score)}"
            : score is not null ? $"R2 {about}{MetricText.Score(score)}"
            : metrics.Accuracy >= High ? $"accuracy {Figures.Percent(metrics.Accuracy)}" : $"loss {Figures.Loss(metrics.Loss)}";
        string rows = MetricText.Rows(measuredOn ?? "train", metrics.Examples > 0 ? metrics.Examples : null)!;
        string finding = $"the model of round {round} is nearly perfect, with {figure} on {rows}";
        string check = $"is known only after the label \"{schema.Label.Name}\" is known, or is derived from the label, exclude "
            + "the column with";
        if (reliance is null)
        {
            return new LeakWarning(finding, "A column may leak the label", $"if a column {check} `data.ignored = [NAME]` in the "
                + "run file");
        }

        (string Name, double Share)[] named = [.. reliance.Columns.Take(Math.Max(1, count))];
        string names = string.Join(" and ", named.Select(column => $"\"{column.Name}\""));
        return new LeakWarning(
            finding,
            $"It relies most on {names} ({100 * named.Sum(column => column.Share):0} % of the effect of all columns), which may leak the label",
            $"if {(count > 1 ? "such a" : "that")} column {check} `data.ignored = "
            + $"[{string.Join(", ", named.Select(column => Written(column.Name)))}]` in the run file");
    }

    /// <summary>Checks a round's accuracy or loss, for runs whose sites report no test metrics.</summary>
    public static LeakWarning? Of(RoundRecord record, ModelCard card, Func<ModelVector?> model)
    {
        RoundMetrics measured = record.Metrics;
        ModelMetrics? metrics = card.Schema?.Label is not { } label ? null
            : label.IsClass ? new ModelMetrics { Examples = 0, Accuracy = measured.Accuracy, Loss = measured.Loss }
            : new ModelMetrics { Examples = 0, R2 = 1 - (measured.Loss / VarianceOf(label)), IsApproximate = true };

        // Returns the label's variance. A label of ordinary magnitude is not scaled, so the schema lacks its standard
        // deviation; the variance of the nearly perfect model's predictions is then used instead.
        double? VarianceOf(SchemaLabel label) => label.Deviation != 1 ? label.Deviation * label.Deviation : RelianceOf(card, model)?.Variance;

        return metrics is null ? null : Of(metrics, measured.MeasuredOn, record.Round.Value - (measured.MeasuredOn == "train" ? 1 : 0), card, model);
    }

    /// <summary>Whether the error rate or the loss is far below that of a model that knows only the class frequencies.</summary>
    /// <param name="others">The fraction of predictions that differ from the most frequent class.</param>
    private static bool BeatsOneAnswer(ModelMetrics metrics, double others)
    {
        double rare = Math.Min(others, 0.5), entropy = -(rare * Math.Log(rare)) - ((1 - rare) * Math.Log(1 - rare));
        return rare >= 0.05 && ((metrics.Accuracy >= High && 5 * (1 - metrics.Accuracy) < rare) || metrics.Loss <= LossShareMax * entropy);
    }

    /// <summary>
    /// Returns the number of columns that dominate the predictions (1 or 2), or 0 if the predictions depend on many columns.
    /// </summary>
    private static int Dominant(ColumnReliance reliance) => reliance.Columns switch
    {
        [var first, var second, _, _, _, ..] when first.Share + second.Share >= TwoColumns && second.Share >= first.Share / 2 => 2,
        [{ Share: >= OneColumn }, _, ..] => 1,
        _ => 0,
    };

    private static ColumnReliance? RelianceOf(ModelCard card, Func<ModelVector?> model)
    {
        try
        {
            return card.Architecture is not null && model() is { } tensors ? ColumnReliance.Of(TrainedModel.Of(tensors, card, "the model")) : null;
        }
        catch (MalformedInputException)
        {
            // This model can be evaluated only by its training script.
            return null;
        }
    }

    /// <summary>Quotes a column name for a configuration file if necessary.</summary>
    private static string Written(string name) =>
        char.IsAsciiLetter(name.FirstOrDefault()) && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_') ? name
            : $"\"{JsonEncodedText.Encode(name, System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";
}
