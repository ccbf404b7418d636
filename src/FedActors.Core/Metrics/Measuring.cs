namespace FedActors.Core.Metrics;

/// <summary>Evaluates a model using one of the built-in metrics.</summary>
internal static class Measuring
{
    /// <summary>Computes the given metric for a model.</summary>
    /// <param name="known">An existing evaluation of the model, or null.</param>
    /// <returns>The value of the metric, or null if it is not finite, for example because the model has diverged.</returns>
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
}
