using FedActors.Analyses.StatisticalMethods.Preparation;

namespace FedActors.Analyses.Studies;

/// <summary>
/// A site's name and disclosure rules for a study. Both come from the site's configuration, never from a query.
/// </summary>
internal sealed record StudySite(string Name)
{
    public int CellMin { get; init; } = 1;

    public bool IsMasked { get; init; }

    /// <inheritdoc cref="ISiteData.CountsOverAllSites"/>
    public bool CountsOverAllSites { get; init; }

    public SitePermissions Permissions { get; init; }

    /// <inheritdoc cref="ISiteData.AllowsTrees"/>
    public bool AllowsTrees { get; init; } = true;

    public IRangeRunner Threads { get; init; } = InlineRangeRunner.Instance;

    /// <summary>A callback that receives private results, which never leave the site.</summary>
    public Action<AnalysisResult>? Keep { get; init; }

    /// <inheritdoc cref="ISiteData.Defer"/>
    public Action<DeferredComparison>? Defer { get; init; }

    /// <summary>
    /// Returns the rows on which the site answers a query, or throws <see cref="QueryRefusedException"/>. If null, the site
    /// uses all rows.
    /// </summary>
    public Func<Study, StudyQuery, AdmittedRows>? Admit { get; init; }

    /// <summary>Evaluates the run's expressions for the admitted rows. Null if the run's author holds the tables.</summary>
    public Func<StudyTable, ScreenedRows?>? Screen { get; init; }

    /// <summary>Called with each answer before it is masked, for the site log.</summary>
    public Action<SumLayout, long[]>? Answered { get; init; }

    /// <summary>
    /// Converts a method's unexpected exception, whose message may quote rows, into text that may leave the site.
    /// </summary>
    public Func<Exception, string> Explain { get; init; } = error => error.GetType().Name;
}

/// <summary>The rows on which a site answers a query.</summary>
/// <param name="NeedsTotal">Whether the site must learn the row count over all sites before these rows are final.</param>
/// <param name="HidesOwnFigures">Whether figures under the site's name would reveal a few rows.</param>
internal sealed record AdmittedRows(StudyTable Table, bool NeedsTotal = false, bool HidesOwnFigures = false);
