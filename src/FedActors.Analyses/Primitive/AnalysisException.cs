namespace FedActors.Analyses.Primitive;

/// <summary>Thrown if an analysis cannot run with the given settings or data. The message gives the cause and the fix.</summary>
public sealed class AnalysisException(string message) : Exception(message)
{
    /// <summary>The setting to correct, such as <c>formula</c>, or null if no single setting is at fault.</summary>
    public string? Setting { get; init; }

    /// <summary>The classes without whose rows the study can begin again; null if that would not help.</summary>
    internal IReadOnlyList<string>? ScarceClasses { get; init; }

    /// <summary>Whether a newcomer is the cause, and the fit can begin again with it.</summary>
    internal bool RestartsFit { get; init; }

    /// <summary>Whether the fit can begin again when other sites have come.</summary>
    internal bool NeedsOtherSites { get; init; }
}

/// <summary>
/// Thrown if a site refuses to answer. The message leaves the site, so it must disclose nothing about single rows.
/// </summary>
public sealed class DisclosureException(string message) : Exception(message);
