namespace FedActors.Analyses.Results;

/// <summary>A model's performance on rows that it was not fitted to.</summary>
/// <param name="Scheme">The validation scheme, such as "5-fold cross-validation".</param>
internal sealed record ValidationResult(string Scheme, HeldOutScores All)
{
    /// <summary>The <see cref="Scheme"/> of a model's test rows.</summary>
    internal const string TestScheme = "hold-out validation";

    /// <summary>The scores of the individual sites whose policies allow them to be published.</summary>
    public IReadOnlyList<HeldOutScores>? Sites { get; init; }

    public IReadOnlyList<RocPoint>? Roc { get; init; }

    public IReadOnlyList<CalibrationPoint>? Calibration { get; init; }

    /// <summary>An upper bound on the binning error in the pooled AUC, or null if the bound is unknown.</summary>
    public double? AucErrorMax { get; init; }

    public IReadOnlyList<string>? Notes { get; init; }
}

/// <summary>The scores of held-out predictions. A score is null if it does not apply or is withheld.</summary>
/// <param name="Site">The site, or null for the pooled scores.</param>
internal sealed record HeldOutScores(string? Site, long? Rows)
{
    public long? Events { get; init; }

    public Interval? Auc { get; init; }

    public Interval? Brier { get; init; }

    public Interval? CalibrationSlope { get; init; }

    public Interval? CalibrationIntercept { get; init; }

    public Interval? LogLoss { get; init; }

    public Interval? Accuracy { get; init; }

    public Interval? Rmse { get; init; }

    public Interval? R2 { get; init; }

    public Interval? Concordance { get; init; }

    /// <summary>The reason why scores are missing, if any are.</summary>
    public string? Note { get; init; }
}

internal sealed record RocPoint(double FalsePositiveRate, double TruePositiveRate);

/// <summary>A group of rows with similar predictions.</summary>
internal sealed record CalibrationPoint(long Rows, double Predicted, Interval Observed);
