namespace FedActors.Data.Requests;

/// <summary>A table cannot meet a <see cref="DataRequest"/>. The message is for the site and may quote its data.</summary>
/// <param name="forOperator">See <see cref="ForOperator"/>.</param>
internal sealed class DataRequestException(string source, string message, string forOperator) : MalformedInputException(source, message)
{
    /// <summary>In <see cref="ForOperator"/> if the run names an unknown column. A seed looks for it in the sites' decisions.</summary>
    public const string NoSuchColumn = "the site offers no such column";

    /// <summary>
    /// A sentence that may leave a site that discloses its columns: it has no value, count or path, and no other column than the
    /// offered one that a misspelled name resembles.
    /// </summary>
    public string ForOperator { get; } = forOperator;

    /// <summary>The column that a study names and the table does not offer; null for other problems.</summary>
    public string? Column { get; init; }

    /// <summary>Whether the request is valid and its filter selects no row.</summary>
    public bool SelectsNoRow { get; init; }
}
