namespace FedActors.Analyses.Studies;

/// <summary>
/// A site's name and disclosure rules for a study. Both come from the site's configuration, never from a query.
/// </summary>
internal sealed record StudySite(string Name)
{
    public int CellMin { get; init; } = 1;

    public bool IsMasked { get; init; }

    public SitePermissions Permissions { get; init; }

    public IRangeRunner Threads { get; init; } = InlineRangeRunner.Instance;

    /// <summary>A callback that receives private results, which never leave the site.</summary>
    public Action<AnalysisResult>? Keep { get; init; }

    /// <summary>
    /// Called with each query's study and, once known, the total numbers of analysed and incomplete rows. The callback may
    /// throw <see cref="QueryRefusedException"/>.
    /// </summary>
    public Action<Study, long?, long?>? Admit { get; init; }

    /// <summary>Called with each answer before it is masked, for the site log.</summary>
    public Action<SumLayout, long[]>? Answered { get; init; }

    /// <summary>
    /// Converts a method's unexpected exception, whose message may quote rows, into text that may leave the site.
    /// </summary>
    public Func<Exception, string> Explain { get; init; } = error => error.GetType().Name;
}
