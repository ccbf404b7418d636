namespace FedActors.Data.Requests;

/// <summary>
/// Thrown when a table cannot satisfy a <see cref="DataRequest"/>. The message may quote the site's data, so it must not leave
/// the site.
/// </summary>
/// <param name="forOperator">See <see cref="ForOperator"/>.</param>
internal sealed class DataRequestException(string source, string message, string forOperator) : MalformedInputException(source, message)
{
    /// <summary>
    /// The text that <see cref="ForOperator"/> contains if a column is unknown. Seed nodes look for this exact text in the
    /// sites' responses, so it must not change.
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

    /// <summary>Whether the request is valid but its filter matches no rows.</summary>
    public bool SelectsNoRow { get; init; }
}
