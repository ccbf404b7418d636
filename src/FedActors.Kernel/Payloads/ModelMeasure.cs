namespace FedActors.Core.Metrics;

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
