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

    /// <summary>What the owners of the tables must answer; empty for other errors.</summary>
    public IReadOnlyList<Finding.Question> Questions { get; private init; } = [];

    /// <summary>The label to declare if classes that seem misspelt are in fact distinct; null for other errors.</summary>
    public SchemaLabel? DistinctLabel { get; init; }

    /// <summary>Fails the run instead of letting it wait, because nobody may be there to answer.</summary>
    /// <exception cref="AgreementException">The sites have not answered a question among the findings.</exception>
    public static void RequireAnswers(IEnumerable<Finding> findings, IReadOnlyList<Confirmation>? given)
    {
        Finding[] open = Finding.DropAnswered(findings, given);
        if (Finding.Ask(open) is { } question)
        {
            throw new AgreementException(question) { IsOfSettings = true, Questions = [.. open.OfType<Finding.Question>()] };
        }
    }
}

/// <summary>A column whose kind or unit differs between sites, with the sentences that say so.</summary>
internal sealed record ColumnConflict(string Column, string Message);
