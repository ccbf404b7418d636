namespace FedActors.Data.Requests;

/// <summary>
/// A table cannot satisfy a <see cref="DataRequest"/>. The message is for the site only and may quote its data.
/// </summary>
/// <param name="forOperator">See <see cref="ForOperator"/>.</param>
internal sealed class DataRequestException(string source, string message, string forOperator) : MalformedInputException(source, message)
{
    /// <summary>
    /// The text in <see cref="ForOperator"/> for an unknown column. Seed nodes search the sites' decisions for it, so it must
    /// not change.
    /// </summary>
    public const string NoSuchColumn = "the site offers no such column";

    /// <summary>
    /// A message that may be sent to the operator if the site discloses its columns. It contains no value, count or path. The
    /// only column that it may reveal is an offered one that resembles a misspelled name.
    /// </summary>
    public string ForOperator { get; } = forOperator;

    /// <summary>The column that a study names and the table does not offer; null for other problems.</summary>
    public string? Column { get; init; }

    /// <summary>Whether the request is valid and its filter selects no row.</summary>
    public bool SelectsNoRow { get; init; }
}
