namespace FedActors;

/// <summary>Whether a retrained model may replace the last accepted one.</summary>
public enum RetrainVerdict
{
    /// <summary>The models could not be compared, or the rows were too few to tell. Keep the earlier model.</summary>
    NotJudged,

    /// <summary>The new model is not clearly worse. The next retraining must beat it.</summary>
    Accepted,

    /// <summary>The new model is clearly worse, or a site's export seems damaged. Keep the earlier model.</summary>
    Rejected,
}

/// <summary>The mean losses of a retrained model and of the last accepted one, on rows that neither has seen.</summary>
/// <param name="Measure">"log loss" or "mean squared error".</param>
/// <param name="Rows">The number of rows.</param>
/// <param name="New">The loss of the retrained model.</param>
/// <param name="Earlier">The loss of the last accepted model.</param>
/// <param name="Difference">The new loss minus the earlier one, with its 95 % interval.</param>
public sealed record LossComparison(string Measure, long Rows, double New, double Earlier, Score Difference);

/// <summary>What <see cref="ClusterFederation.RetrainAsync"/> has produced.</summary>
/// <param name="Result">The result of the new run. It has the model whatever the verdict is.</param>
/// <param name="Predecessor">The run of the model that the new one had to beat.</param>
/// <param name="Verdict">Whether the new model may replace that one.</param>
/// <param name="Reason">The reason for the verdict, in sentences.</param>
public sealed record RetrainResult(RunResult Result, string Predecessor, RetrainVerdict Verdict, string Reason)
{
    /// <summary>Null if the models were not compared.</summary>
    public LossComparison? Loss { get; init; }
}
