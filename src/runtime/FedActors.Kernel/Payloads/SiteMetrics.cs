namespace FedActors.Core.Policy;

/// <summary>The kinds of information, other than the update, that a site may disclose.</summary>
[Flags]
internal enum SiteMetrics
{
    None = 0,
    TrainLoss = 1,
    GlobalLoss = 2,
    GlobalAccuracy = 4,

    /// <summary>The number of examples. A site that withholds this number is weighted as if it had one example.</summary>
    Examples = 8,
    Steps = 16,

    /// <summary>
    /// The loss of committed models and of the site's personal models, measured on the site's held-out examples.
    /// </summary>
    TestLoss = 32,
    TestAccuracy = 64,

    /// <summary>
    /// The names and types of the table's columns, and the levels of its categorical and label columns. These are sent before a
    /// run starts.
    /// </summary>
    Columns = 128,

    /// <summary>
    /// The count, mean, sum of squares and a coarse histogram of each column. These statistics are disclosed only as part of
    /// sums over all sites, and are masked if the run uses secure aggregation.
    /// </summary>
    ColumnSums = 256,

    /// <summary>
    /// Aggregated predictions of committed models on the held-out examples: the confusion matrix and the score distribution.
    /// AUC, recall and similar metrics are derived from these, both per site and across sites.
    /// </summary>
    TestScores = 512,

    /// <summary>The metrics that a script reports from evaluation and training, other than test loss and accuracy.</summary>
    NamedMetrics = 1024,

    /// <summary>All of the above. A site without a policy may disclose everything.</summary>
    All = TrainLoss | GlobalLoss | GlobalAccuracy | Examples | Steps | TestLoss | TestAccuracy | Columns | ColumnSums | TestScores | NamedMetrics,
}
