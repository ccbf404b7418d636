namespace FedActors.Core.Metrics;

/// <summary>A scalar metric for comparing models.</summary>
public enum ModelMeasure
{
    /// <summary>The mean loss per example; lower is better.</summary>
    Loss,

    /// <summary>The fraction of examples that are classified correctly.</summary>
    Accuracy,

    /// <summary>The area under the ROC curve.</summary>
    Auc,

    /// <summary>Precision, averaged over classes.</summary>
    Precision,

    /// <summary>Recall, averaged over classes.</summary>
    Recall,

    /// <summary>F1, averaged over classes.</summary>
    F1,

    /// <summary>The mean absolute difference between predicted and true values; lower is better.</summary>
    MeanAbsoluteError,

    /// <summary>The fraction of the true values' variance that the model explains.</summary>
    R2,

    /// <summary>A metric defined by a script and identified by a <see cref="MetricGoal"/>.</summary>
    Named,
}
