namespace FedActors.Analyses.Primitive;

/// <summary>The rows that one site has for a study, as float64 columns, and the site's rules for what it discloses.</summary>
public interface ISiteData
{
    /// <summary>The number of rows, which may be 0.</summary>
    int Rows { get; }

    /// <summary>This site's position in <see cref="Study.Sites"/>.</summary>
    int Site { get; }

    /// <summary>
    /// The site's disclosure threshold: the minimum number of rows behind any figure that is attributable to the site. 1
    /// disables it.
    /// </summary>
    int CellMin { get; }

    /// <summary>Whether the seed node sees only the sum over all sites.</summary>
    bool IsMasked { get; }

    /// <summary>
    /// A column, by its <see cref="StudyColumn.Name"/>. Numbers are as written, a category is the position of its level, and a
    /// missing value is NaN.
    /// </summary>
    ReadOnlySpan<double> this[string column] { get; }

    /// <summary>The threads that an answer may use.</summary>
    internal IRangeRunner Threads => InlineRangeRunner.Instance;

    /// <summary>Whether the site's policy grants the permission.</summary>
    bool Permits(SitePermissions permission);

    /// <summary>Returns a subset of the rows, with a separate cache.</summary>
    ISiteData Subset(ReadOnlySpan<int> rows);

    /// <summary>Caches a value that depends only on these rows and the key, such as a design matrix, for later queries.</summary>
    T Cached<T>(object key, Func<T> create)
        where T : class;

    /// <summary>
    /// Stores a result for the site's staff, replacing any earlier result with the same name. The result never leaves the site.
    /// </summary>
    void KeepPrivately(AnalysisResult result);
}

/// <summary>
/// Disclosures that a site must permit explicitly, because thresholds and masks do not protect its rows from them.
/// </summary>
[Flags]
public enum SitePermissions
{
    /// <summary>No additional permission.</summary>
    None = 0,

    /// <summary>Sums for each event time, which often differ by a single person.</summary>
    EventTimes = 1,

    /// <summary>Sums over all sites but one, which reveal that site's part despite masks.</summary>
    LeaveOneSiteOut = 2,

    /// <summary>Publishing the site's counts and scores under its name. No analysis requires this permission.</summary>
    FiguresBySite = 4,

    /// <summary>Scores of predictions for the site's rows. No analysis requires this permission.</summary>
    TestScores = 8,

    /// <summary>
    /// Repeating a masked study with one or two sites added or removed. The node checks this; no analysis requires it.
    /// </summary>
    ChangedSites = 16,

    /// <summary>Histograms of boosted trees without masks. Their bins often hold a single row.</summary>
    UnmaskedHistograms = 32,
}
