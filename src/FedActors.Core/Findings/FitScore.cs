namespace FedActors.Core.Findings;

internal enum FitMeasure { Auc, R2, Concordance, Accuracy, Loss }

/// <summary>How closely a model's predictions follow its label, by whichever measure its run has disclosed.</summary>
internal sealed record FitScore(FitMeasure Measure, double Value)
{
    /// <summary>With fewer rows, a perfect score too often occurs by chance.</summary>
    public const int RowsMin = 10;

    private const double High = 0.98, Perfect = 0.999;
    private const int PerfectRowsMin = 50;

    // A calibrated model with an AUC of 0.98 has about these shares of a constant's log loss and of its errors.
    private const double LossShareMax = 0.3, ErrorShareMax = 0.2;

    /// <summary>A constant's score. An accuracy and a loss need it, because they look good if one class is rare.</summary>
    public double? Constant { get; init; }

    /// <summary>The score after allowing for what can flatter it, such as noise or a fit to the scored rows.</summary>
    public double Worst { get; init; } = Value;

    /// <summary>Null if the number of scored rows is unknown.</summary>
    public long? Rows { get; init; }

    public bool IsHeldOut { get; init; }

    public bool IsApproximate { get; init; }

    /// <summary>The round of the scored model; null unless it was trained in rounds.</summary>
    public int? Round { get; init; }

    public bool IsNearlyPerfect => Rows is not < RowsMin && Measure switch
    {
        FitMeasure.Accuracy => Worst >= High && 1 - Worst < ErrorShareMax * (1 - Constant),
        FitMeasure.Loss => Constant > 0 && Worst <= LossShareMax * Constant,
        _ => Closeness >= High,
    };

    /// <summary>Any score on training rows can be perfect because of memorisation.</summary>
    public bool IsPerfect => IsHeldOut && Rows >= PerfectRowsMin && Closeness >= Perfect;

    /// <summary>A concordance counts as the R2 of two normal variables that have it, by Greiner's relation.</summary>
    private double? Closeness => Measure switch
    {
        FitMeasure.Auc or FitMeasure.R2 => Worst,
        FitMeasure.Concordance when Worst > 0.5 => Math.Pow(Math.Sin(Math.PI * (Worst - 0.5)), 2),
        _ => null,
    };

    /// <summary>Returns a phrase such as "AUC 0.999 on 120 test rows".</summary>
    public string Describe()
    {
        (string name, string value) = Measure switch
        {
            FitMeasure.Auc => ("AUC", $"{Value:0.000}"),
            FitMeasure.R2 => ("R2", $"{Value:0.000}"),
            FitMeasure.Concordance => ("concordance", $"{Value:0.000}"),
            FitMeasure.Accuracy => ("accuracy", Figures.Percent(Value)),
            _ => ("loss", Figures.Loss(Value)),
        };
        string count = Rows is null ? "" : $"{Rows} ";
        string rows = IsHeldOut ? $"{count}test rows" : $"the sites' {count}training rows";
        return $"{name} {(IsApproximate ? "about " : "")}{value} on {rows}";
    }
}
