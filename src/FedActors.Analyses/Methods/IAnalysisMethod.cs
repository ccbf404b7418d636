namespace FedActors.Analyses.Methods;

/// <summary>A kind of analysis. The seeds and every site that takes part must have it installed.</summary>
public interface IAnalysisMethod
{
    /// <summary>The value of <c>analysis.kind</c> that selects it.</summary>
    string Kind { get; }

    /// <summary>The settings that it reads. Any other setting in its section is an error.</summary>
    IReadOnlyList<AnalysisSetting> Settings { get; }

    /// <summary>A computation that has not finished after this many rounds is considered endless.</summary>
    internal int RoundsMax => 10_000;

    /// <summary>Validates the settings, without data, and says what the analysis asks of the sites.</summary>
    /// <exception cref="AnalysisException">A setting is missing or wrong.</exception>
    AnalysisNeeds Needs(AnalysisSettings settings);

    /// <summary>Makes the computation. The seed and each site call this with the same arguments.</summary>
    /// <exception cref="AnalysisException">The settings do not fit the study's columns.</exception>
    Computation Create(AnalysisSettings settings, Study study);
}

/// <summary>A setting of a method.</summary>
/// <param name="Name">Its key in the analysis's section.</param>
/// <param name="Description">One or two sentences for the reference.</param>
public sealed record AnalysisSetting(string Name, string Description);

/// <summary>What an analysis asks of the sites. They decide on this before anything about their data leaves.</summary>
/// <param name="Summary">What it computes, as a phrase for the person who approves it.</param>
/// <param name="Columns">The columns that every analysed row must have. The study leaves out rows that lack one.</param>
public sealed record AnalysisNeeds(string Summary, IReadOnlyList<string> Columns)
{
    /// <summary>Further columns that it reads, whose values may be missing.</summary>
    public IReadOnlyList<string> OptionalColumns { get; init; } = [];

    /// <summary>The columns that are categories even if their values are numbers.</summary>
    public IReadOnlyList<string> Categorical { get; init; } = [];

    /// <summary>Whether every column that the run does not ignore belongs to <see cref="Columns"/>.</summary>
    public bool UsesAllColumns { get; init; }

    /// <summary>
    /// Whether it reads the columns of the run's other analyses. If they name none, it reads every column that the run does not
    /// ignore, as <see cref="OptionalColumns"/>.
    /// </summary>
    public bool FollowsOtherAnalyses { get; init; }

    /// <summary>The column that it predicts; null if there is none.</summary>
    public string? Outcome { get; init; }

    /// <summary>What each site must permit.</summary>
    public SitePermissions Permissions { get; init; }
}
