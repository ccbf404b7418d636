namespace FedActors.Analyses.Primitive;

/// <summary>
/// A way of computing that nodes of earlier releases lack. A study uses it only if all of its sites announce it. Messages and
/// stores carry the name of a capability that is appended here, so a released name never changes.
/// </summary>
internal enum Capability
{
    /// <summary>Automatic trees grow a trial model.</summary>
    TreeTrial,

    /// <summary>A query advances several trees at once.</summary>
    StaggeredTrees,

    /// <summary>A forecast predicts every step from the latest rows.</summary>
    OriginForecasts,

    /// <summary>Bin edges contain no extreme values.</summary>
    ProtectedEdges,

    /// <summary>Test scores allow for groups and time.</summary>
    UnitCounts,

    /// <summary>Each site says if a logistic regression is worse than guessing there.</summary>
    OutcomeCheck,

    /// <summary>The same for a Cox model.</summary>
    EventCheck,

    /// <summary>The test rows are those of <see cref="HoldOut"/>.</summary>
    SharedHoldOut,

    /// <summary>A forecast's year has the calendar's week 53 and leap day, and a Parquet time keeps its zone.</summary>
    LocalCalendar,

    /// <summary>A contest packs its quantile counts, merges bins by depth, and shares the splits of many classes.</summary>
    CheapContest,

    /// <summary>A contest on few rows for its columns has smaller trees, coarser quantiles and packed gradients.</summary>
    ShortTables,

    /// <summary>A forecast's correction fades outside the range of the training rows.</summary>
    BoundedCorrections,

    /// <summary>A model that is tested on the latest rows is fitted again with them. It needs a time column.</summary>
    Refit,
}
