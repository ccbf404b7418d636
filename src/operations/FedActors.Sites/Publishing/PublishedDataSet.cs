namespace FedActors.Sites.Publishing;

/// <summary>What a steward has published about one data set. An entry without columns withdraws the data set.</summary>
internal sealed record PublishedDataSet(string Name, IReadOnlyList<PublishedColumn> Columns)
{
    /// <summary>The limit for all of a site's entries together, as JSON.</summary>
    public const int BytesMax = 256 << 10;

    public static string TooLarge => $"a site's catalogue is limited to {BytesMax >> 10} KiB. Publish fewer columns.";

    /// <summary>Null if the size is withheld.</summary>
    public SizeRange? People { get; init; }

    /// <summary>Set by the seed node.</summary>
    public DateTimeOffset? Published { get; init; }

    public bool IsValid() => Name.Length > 0 && People is null or { Min: > 0 }
        && Columns.All(column => column is not null && column.Levels?.Any(level => level is null) != true);
}

/// <param name="Type">One of number, category, yes-no or date; null if it is withheld or unknown.</param>
/// <param name="Levels">The levels that reach the site's threshold, in ordinal order.</param>
internal sealed record PublishedColumn(
    string Name, string? Type = null, string? Unit = null, IReadOnlyList<string>? Levels = null);

internal sealed record SizeRange(long Min, long Max)
{
    /// <summary>Returns the range around a positive count. Ranges begin at 1, 2, 5, 10, 20, 50 and so on.</summary>
    public static SizeRange Around(long count)
    {
        long unit = 1;
        while (unit * 10 <= count)
        {
            unit *= 10;
        }

        (int from, int to) = (count / unit) switch { 1 => (1, 2), < 5 => (2, 5), _ => (5, 10) };
        return new(from * unit, (to * unit) - 1);
    }
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(DataCatalogue))]
internal sealed partial class CatalogueJson : JsonSerializerContext;
