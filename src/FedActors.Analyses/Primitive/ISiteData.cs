namespace FedActors.Analyses.Primitive;

/// <summary>The rows that one site has for a study, as float64 columns, and the site's rules for what it discloses.</summary>
public interface ISiteData
{
    /// <summary>How many rows there are; may be 0.</summary>
    int Rows { get; }

    /// <summary>This site's position in <see cref="Study.Sites"/>.</summary>
    int Site { get; }

    /// <summary>The site's disclosure threshold: no figure of its own may rest on fewer rows. 1 turns it off.</summary>
    int CellMin { get; }

    /// <summary>Whether the seed sees only the sum over all sites.</summary>
    bool IsMasked { get; }

    /// <summary>
    /// A column, by its <see cref="StudyColumn.Name"/>. Numbers are as written, a category is the position of its level, and a
    /// missing value is NaN.
    /// </summary>
    ReadOnlySpan<double> this[string column] { get; }

    /// <summary>The threads that an answer may use.</summary>
    internal IRangeRunner Threads => InlineRangeRunner.Instance;

    /// <summary>Whether the site's policy allows this.</summary>
    bool Permits(SitePermissions permission);

    /// <summary>Some of the rows, with a cache of their own.</summary>
    ISiteData Subset(ReadOnlySpan<int> rows);

    /// <summary>Keeps a value that depends only on these rows and the key, such as a design matrix, for later queries.</summary>
    T Cached<T>(object key, Func<T> create)
        where T : class;

    /// <summary>Keeps a result for the people at this site. It does not leave, and replaces an earlier one of that name.</summary>
    void KeepPrivately(AnalysisResult result);
}

/// <summary>What a site must allow explicitly, because thresholds and masks do not protect its rows there.</summary>
[Flags]
public enum SitePermissions
{
    /// <summary>Nothing beyond the usual.</summary>
    None = 0,

    /// <summary>Sums for each event time, which often differ by a single person.</summary>
    EventTimes = 1,

    /// <summary>Sums over all sites but one, which reveal that site's part despite masks.</summary>
    LeaveOneSiteOut = 2,

    /// <summary>Publishing the site's own counts and scores under its name. No analysis requires it.</summary>
    FiguresBySite = 4,

    /// <summary>Scores of predictions for the site's rows. No analysis requires it.</summary>
    TestScores = 8,

    /// <summary>
    /// A masked study again with one or two sites more or fewer. The node checks this; no analysis requires it.
    /// </summary>
    ChangedSites = 16,

    /// <summary>Histograms of boosted trees without masks. Their bins often hold a single row.</summary>
    UnmaskedHistograms = 32,
}
