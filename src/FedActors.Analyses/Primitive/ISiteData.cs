namespace FedActors.Analyses.Primitive;

/// <summary>One site's rows for a study, stored as float64 columns, together with the site's disclosure rules.</summary>
public interface ISiteData
{
    /// <summary>The number of rows, which may be 0.</summary>
    int Rows { get; }

    /// <summary>This site's position in <see cref="Study.Sites"/>.</summary>
    int Site { get; }

    /// <summary>
    /// The site's disclosure threshold: the minimum number of rows from which any statistic attributable to the site must be
    /// computed. A value of 1 disables the threshold.
    /// </summary>
    int CellMin { get; }

    /// <summary>Whether the seed node sees only the sum over all sites.</summary>
    bool IsMasked { get; }

    /// <summary>
    /// Returns a column by its <see cref="StudyColumn.Name"/>. Numbers are unscaled, a categorical value is its level index,
    /// and a missing value is NaN.
    /// </summary>
    ReadOnlySpan<double> this[string column] { get; }

    /// <summary>Whether the site lets the seed node apply the threshold to totals, however few rows the site adds.</summary>
    internal bool CountsOverAllSites => false;

    /// <summary>The people behind the rows, whom the threshold counts.</summary>
    internal People People => People.OnePerRow(Rows);

    /// <summary>Each row's value in <c>data.time-column</c>; null if held-out rows are chosen at random.</summary>
    internal double[]? Times => null;

    /// <summary>Each row's side in the <see cref="HoldOut"/>; null if the site has drawn none.</summary>
    internal Side[]? Sides => null;

    /// <summary>The threads that may be used to compute an answer.</summary>
    internal IRangeRunner Threads => InlineRangeRunner.Instance;

    /// <summary>Receives the comparison that the site makes after the run; null if it makes none.</summary>
    internal Action<DeferredComparison>? Defer => null;

    /// <summary>Whether the site's policy lists boosted trees among its analyses.</summary>
    internal bool AllowsTrees => true;

    /// <summary>Returns a column as an array, which the caller must not change. The site then keeps it unpacked.</summary>
    internal double[] ArrayOf(string column) => this[column].ToArray();

    /// <summary>Returns a column without unpacking it. A model reads its features so.</summary>
    internal NumberColumn ColumnOf(string column) => NumberColumn.Wrap(ArrayOf(column));

    /// <summary>Returns the cells of a column of free text; null if the site has no text in it.</summary>
    internal string[]? TextsOf(string column) => null;

    /// <summary>Empties the cache if it is that of another fit, so that successive fits need the memory of only one.</summary>
    internal void CacheFor(int fit)
    {
    }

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
/// Disclosures that a site must permit explicitly, because disclosure thresholds and secure aggregation do not protect the
/// site's rows in these cases.
/// </summary>
[Flags]
public enum SitePermissions
{
    /// <summary>No additional permission.</summary>
    None = 0,

    /// <summary>Sending sums for each event time. Consecutive sums often differ by a single person's values.</summary>
    EventTimes = 1,

    /// <summary>
    /// Computing sums over all sites but one, which reveal the omitted site's contribution despite secure aggregation.
    /// </summary>
    LeaveOneSiteOut = 2,

    /// <summary>
    /// Publishing the site's counts and scores under the site's name. Analyses can run without this permission.
    /// </summary>
    FiguresBySite = 4,

    /// <summary>Sending scores of the predictions for the site's rows. Analyses can run without this permission.</summary>
    TestScores = 8,

    /// <summary>
    /// Repeating a study under secure aggregation with one or two sites added or removed. This permission is checked by the
    /// node, not requested by an analysis.
    /// </summary>
    ChangedSites = 16,

    /// <summary>
    /// Sending the histograms of boosted trees without secure aggregation. A histogram bin often holds a single row.
    /// </summary>
    UnmaskedHistograms = 32,

    /// <summary>Computing a run's own expressions in formulas, filters and derived columns.</summary>
    Expressions = 128,

    /// <summary>
    /// Adding the site's classes and categories to a masked run that has begun. The node checks this permission.
    /// </summary>
    NewCategories = 4096,

    /// <summary>Using columns of free text as features. The sums of hashed words can reveal the words.</summary>
    FreeText = 8192,

    /// <summary>
    /// Letting a masked model's run continue without this site, give it less work or admit it late. The seed node can then derive
    /// this site's own sums, as if they were unmasked. The node checks this permission.
    /// </summary>
    OwnSums = 16384,

    /// <summary>Sending training updates without secure aggregation. The node checks this permission.</summary>
    UnmaskedUpdates = 32768,
}
