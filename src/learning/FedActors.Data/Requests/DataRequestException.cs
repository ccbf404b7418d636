namespace FedActors.Data.Requests;

/// <summary>
/// Thrown when a table cannot satisfy a <see cref="DataRequest"/>. The message may quote the site's data, so it must not leave
/// the site.
/// </summary>
/// <param name="forOperator">See <see cref="ForOperator"/>.</param>
internal sealed class DataRequestException(string source, string message, string forOperator) : MalformedInputException(source, message)
{
    /// <summary>
    /// The text that <see cref="ForOperator"/> contains if a column is unknown. Seed nodes of earlier releases look for this
    /// exact text in the sites' responses, so it must not change.
    /// </summary>
    public const string NoSuchColumn = "the site offers no such column";

    /// <summary>
    /// A message that may be sent to the operator if the site discloses its column names. It contains no values, counts or
    /// paths. It may name one available column, as a suggested correction of a misspelled name.
    /// </summary>
    public string ForOperator { get; } = forOperator;

    /// <summary>
    /// The name of a column that a study requests but that is not available in the table; null for other errors.
    /// </summary>
    public string? Column { get; init; }

    public DataProblem Problem { get; init; }

    /// <summary>Alternative settings that would solve the problem, as <c>--set</c> takes them.</summary>
    public IReadOnlyList<string> Answers { get; init; } = [];
}

/// <summary>Why a table cannot satisfy a request.</summary>
internal enum DataProblem
{
    /// <summary>The table's values do not suit the request.</summary>
    Misfit,

    /// <summary>A column or the label is absent or excluded.</summary>
    NoColumn,

    /// <summary>The request is valid, but its filter matches no rows.</summary>
    NoRow,

    /// <summary>The label has too many distinct values for classification.</summary>
    TooManyClasses,

    /// <summary>The request exceeds what a person at the site has approved.</summary>
    NotApproved,
}
