namespace FedActors.Computations.Agreement;

/// <summary>
/// Thrown if the sites' tables are incompatible. The message names the sites, how their tables differ, and the setting that
/// fixes the problem.
/// </summary>
internal sealed class AgreementException(string message) : Exception(message)
{
    /// <summary>The analysis setting to correct, such as <c>reference</c>; null if no particular setting is at fault.</summary>
    public string? Setting { get; init; }

    /// <summary>The column whose values the run needs, but no site may disclose; null for other errors.</summary>
    public string? WithheldColumn { get; init; }

    /// <summary>
    /// Whether waiting for a site to correct its table would not help. The error is in the run file, or an allowance is missing,
    /// which would apply only to later runs.
    /// </summary>
    public bool IsOfSettings { get => field || Setting is not null || WithheldColumn is not null; init; }

    /// <summary>The label to declare if classes that seem misspelt are in fact distinct; null for other errors.</summary>
    public SchemaLabel? DistinctLabel { get; init; }
}

/// <summary>A column whose kind or unit differs between sites, with the sentences that say so.</summary>
internal sealed record ColumnConflict(string Column, string Message);
