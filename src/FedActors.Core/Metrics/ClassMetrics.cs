namespace FedActors.Core.Metrics;

/// <summary>A classifier's one-versus-rest metrics for one class.</summary>
internal sealed record ClassMetrics
{
    public required int Class { get; init; }

    /// <summary>The class's name in the data; null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Name { get; init; }

    public required long Examples { get; init; }

    /// <summary>The number of examples that the model assigned to this class.</summary>
    public required long Predicted { get; init; }

    public required long Found { get; init; }

    /// <summary>The fraction of predictions of this class that are correct; null if the model never predicted it.</summary>
    public double? Precision => Predicted == 0 ? null : (double)Found / Predicted;

    /// <summary>The fraction of this class's examples that the model classified correctly; null if there are none.</summary>
    public double? Recall => Examples == 0 ? null : (double)Found / Examples;

    /// <summary>The harmonic mean of precision and recall; null if the class has neither examples nor predictions.</summary>
    public double? F1 => Examples + Predicted == 0 ? null : 2.0 * Found / (Examples + Predicted);

    /// <summary>The one-versus-rest area under the ROC curve; null if none or all of the examples belong to this class.</summary>
    public double? Auc { get; init; }
}
