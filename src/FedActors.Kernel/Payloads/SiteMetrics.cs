namespace FedActors.Core.Policy;

/// <summary>What besides the update may leave a site.</summary>
[Flags]
public enum SiteMetrics
{
    None = 0,
    TrainLoss = 1,
    GlobalLoss = 2,
    GlobalAccuracy = 4,

    /// <summary>How many examples there are; without it a site counts as if it had one.</summary>
    Examples = 8,
    Steps = 16,

    /// <summary>Loss of committed models, and of the site's own ones, on the examples that the site keeps for testing.</summary>
    TestLoss = 32,
    TestAccuracy = 64,

    /// <summary>Names and kinds of the table's columns, and the words of its categories and classes, before a run begins.</summary>
    Columns = 128,

    /// <summary>Counts, means, squares and a coarse histogram of each column, only ever as a part of the sums over all sites, and masked where the run masks updates.</summary>
    ColumnSums = 256,

    /// <summary>
    /// What committed models answer to these, added up: how many examples of each class were taken for which, and how sure the model was. From it follow AUC,
    /// recall and the like, over all sites too.
    /// </summary>
    TestScores = 512,

    /// <summary>The metrics that a script names in its evaluation and its training, apart from test loss and accuracy.</summary>
    NamedMetrics = 1024,

    /// <summary>Everything: what leaves a site that has no policy.</summary>
    All = TrainLoss | GlobalLoss | GlobalAccuracy | Examples | Steps | TestLoss | TestAccuracy | Columns | ColumnSums | TestScores | NamedMetrics,
}
