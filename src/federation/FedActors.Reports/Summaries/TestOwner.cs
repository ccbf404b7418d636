namespace FedActors.Reports.Summaries;

/// <summary>Whose test rows a run's scores were measured on.</summary>
internal enum TestOwner
{
    /// <summary>The rows were held out before one process divided the others among the sites.</summary>
    NoSite,

    /// <summary>One process has pooled the sites' own test rows.</summary>
    Sites,

    /// <summary>The scores are <see cref="CentresSummary.Metrics"/>, to which some sites may not have contributed.</summary>
    ReportingSites,

    /// <summary>The user's code loads one set of test rows for all sites.</summary>
    TrainingCode,

    SeedNode,
}
