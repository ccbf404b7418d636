namespace FedActors.Analyses.Primitive;

/// <summary>
/// What a field of a <see cref="SumLayout"/> discloses. <c>DisclosureList</c> describes each topic, and does not compile until
/// it has a new one. A field with a slot for each site needs a topic that is described as not hidden. See decision 90.
/// </summary>
internal enum SumTopic
{
    Presence,
    Rows,
    OwnRows,
    Expressions,
    Description,
    OwnGroups,
    Terms,
    Glm,
    Events,
    Cox,
    Reversal,
    Folds,
    Labels,
    Quantiles,
    Features,
    Words,
    Products,
    Gradients,
    Histograms,
    ValidationLosses,
    Seasons,
    Scores,
    OwnScores,
    Appraisal,
    ErrorsByStep,
    Correlations,
    PairedLosses,
    EarlierFit,
    OwnEarlierFit,
    NoisyScales,
    NoisySums,
    NoisyChecks,
    OwnNoisyFigures,
    OfOtherMethod,
}
