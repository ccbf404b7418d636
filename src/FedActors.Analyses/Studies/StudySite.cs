namespace FedActors.Analyses.Studies;

/// <summary>A site's own name and rules in a study. None of them comes from a query.</summary>
internal sealed record StudySite(string Name)
{
    public int CellMin { get; init; } = 1;

    public bool IsMasked { get; init; }

    public SitePermissions Permissions { get; init; }

    public IRangeRunner Threads { get; init; } = InlineRangeRunner.Instance;

    /// <summary>Receives the results that stay at the site.</summary>
    public Action<AnalysisResult>? Keep { get; init; }

    /// <summary>
    /// Sees each query's study, and the analysed and incomplete rows of all sites once they are counted. It may throw
    /// <see cref="QueryRefusedException"/>.
    /// </summary>
    public Action<Study, long?, long?>? Admit { get; init; }

    /// <summary>Sees each answer before it is masked, for the site's log.</summary>
    public Action<SumLayout, long[]>? Answered { get; init; }

    /// <summary>
    /// Receives a method's unexpected exception, whose message may quote rows, and returns the words that may leave.
    /// </summary>
    public Func<Exception, string> Explain { get; init; } = error => error.GetType().Name;
}
