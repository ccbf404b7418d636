namespace FedActors.Core.Metrics;

internal static class ModelMeasures
{
    /// <summary>Their names in settings, messages and records, in the order of their numbers.</summary>
    public static IReadOnlyList<string> Names { get; } = ["loss", "accuracy", "auc", "precision", "recall", "f1", "mean-absolute-error", "r2"];

    public static bool IsMoreBetter(this ModelMeasure measure) => measure is not (ModelMeasure.Loss or ModelMeasure.MeanAbsoluteError);

    public static bool IsBetter(this ModelMeasure measure, double value, double than) => measure.IsMoreBetter() ? value > than : value < than;

    /// <summary>Whether it is a measure of models that tell classes; null where it is one of any model.</summary>
    public static bool? IsOfClasses(this ModelMeasure measure) => measure switch
    {
        ModelMeasure.Loss or ModelMeasure.Named => null,
        ModelMeasure.MeanAbsoluteError or ModelMeasure.R2 => false,
        _ => true,
    };

    /// <summary>Measures a model.</summary>
    /// <param name="known">What the evaluator has found of it already; null where nothing.</param>
    /// <returns>A finite number; null where there is none, as of a model that has diverged.</returns>
    public static double? Of(this ModelMeasure measure, IEvaluator evaluator, ReadOnlyMemory<float> model, Evaluation? known = null)
    {
        double? value = measure switch
        {
            ModelMeasure.Loss => (known ?? evaluator.Evaluate(model)).Loss,
            ModelMeasure.Accuracy => (known ?? evaluator.Evaluate(model)).Accuracy,
            ModelMeasure.Named => null,
            _ => evaluator.Score(model) is { } counts ? measure.In(ModelMetrics.Of(counts)) : null,
        };
        return value is { } found && double.IsFinite(found) ? found : null;
    }

    public static double? In(this ModelMeasure measure, ModelMetrics metrics) => measure switch
    {
        ModelMeasure.Loss => metrics.Loss,
        ModelMeasure.Accuracy => metrics.Accuracy,
        ModelMeasure.Auc => metrics.Auc,
        ModelMeasure.Precision => metrics.Precision,
        ModelMeasure.Recall => metrics.Recall,
        ModelMeasure.F1 => metrics.F1,
        ModelMeasure.MeanAbsoluteError => metrics.MeanAbsoluteError,
        ModelMeasure.R2 => metrics.R2,
        _ => null,
    };

    /// <summary>The built-in measure of that name; <see cref="ModelMeasure.Named"/> for any other.</summary>
    public static ModelMeasure Parse(string name) => Names.ToList().IndexOf(name) is >= 0 and var index ? (ModelMeasure)index : ModelMeasure.Named;

    public static string Name(this ModelMeasure measure) => measure == ModelMeasure.Named ? "named" : Names[(int)measure];
}

/// <summary>One number that tells better models from worse ones.</summary>
public enum ModelMeasure
{
    /// <summary>The mean loss of an example; less is better.</summary>
    Loss,

    /// <summary>The share of examples whose class is predicted right.</summary>
    Accuracy,

    /// <summary>The area under the receiver's operating curve.</summary>
    Auc,

    /// <summary>Precision, averaged over classes.</summary>
    Precision,

    /// <summary>Recall, averaged over classes.</summary>
    Recall,

    /// <summary>F1, averaged over classes.</summary>
    F1,

    /// <summary>The mean distance of values from the true ones; less is better.</summary>
    MeanAbsoluteError,

    /// <summary>The share of the true values' variance that is explained.</summary>
    R2,

    /// <summary>A metric that a script names; a <see cref="MetricGoal"/> says which.</summary>
    Named,
}

/// <summary>How a model does on a set of examples.</summary>
/// <param name="Examples">How many examples were used, one or more.</param>
/// <param name="Loss">Mean loss per example, in nats for cross-entropy; NaN if the model has diverged.</param>
/// <param name="Accuracy">Share of examples classified correctly in [0, 1], or null for regression.</param>
public sealed record Evaluation(long Examples, double Loss, double? Accuracy)
{
    /// <summary>A script's metrics; null for other models. If it is not null, a loss that is NaN was not measured.</summary>
    public IReadOnlyList<NamedMetric>? Metrics { get; init; }

    /// <summary>Why the evaluation failed or a metric is left out, as a sentence; null if nothing is missing.</summary>
    public string? Problem { get; init; }

    /// <summary>The loss; null if it was not measured.</summary>
    internal double? MeasuredLoss => Metrics is not null && double.IsNaN(Loss) ? null : Loss;

    /// <summary>The metrics that <see cref="Loss"/> and <see cref="Accuracy"/> do not repeat.</summary>
    internal IEnumerable<NamedMetric> FurtherMetrics =>
        Metrics?.Where(metric => metric.Name != "loss" && (metric.Name != "accuracy" || Accuracy is null) && double.IsFinite(metric.Value)) ?? [];
}
