namespace FedActors.Core.Edges;

/// <summary>Evaluates a global model on test examples held by the aggregator.</summary>
internal interface IEvaluator
{
    /// <summary>
    /// Evaluates the model. The result is bit-identical for the same model, regardless of the number of threads.
    /// </summary>
    Evaluation Evaluate(ReadOnlyMemory<float> model);

    /// <summary>
    /// Aggregates the model's predictions for metrics beyond loss and accuracy. This costs another pass over the examples.
    /// </summary>
    /// <returns>
    /// The aggregated predictions, or null if this evaluator does not aggregate predictions or the model has diverged.
    /// </returns>
    ScoreCounts? Score(ReadOnlyMemory<float> model) => null;

    /// <summary>Evaluates and scores the model, in a single pass over the examples if possible.</summary>
    (Evaluation Measured, ScoreCounts? Scores) EvaluateAndScore(ReadOnlyMemory<float> model) => (Evaluate(model), Score(model));
}
