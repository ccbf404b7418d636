namespace FedActors.Core.Edges;

/// <summary>Measures a global model on examples the aggregator's side may hold.</summary>
public interface IEvaluator
{
    /// <summary>Evaluates the model; the same model gives the same result bit for bit at any number of threads.</summary>
    Evaluation Evaluate(ReadOnlyMemory<float> model);

    /// <summary>Counts the model's answers, from which metrics beyond loss and accuracy follow. It costs another pass over the examples.</summary>
    /// <returns>Null where answers are not counted, or the model has diverged.</returns>
    ScoreCounts? Score(ReadOnlyMemory<float> model) => null;

    /// <summary>Both, in one pass over the examples where that can be.</summary>
    (Evaluation Measured, ScoreCounts? Scores) EvaluateAndScore(ReadOnlyMemory<float> model) => (Evaluate(model), Score(model));
}
