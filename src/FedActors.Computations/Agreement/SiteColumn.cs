namespace FedActors.Computations.Agreement;

/// <summary>What a site tells of one column.</summary>
/// <param name="Name">As its file calls it.</param>
/// <param name="Kind">What its values are; a category without words where there are none, which goes with any kind.</param>
internal sealed record SiteColumn(string Name, ColumnKind Kind)
{
    /// <summary>The words of a category; null for numbers and dates.</summary>
    public IReadOnlyList<string>? Words { get; init; }

    /// <summary>Whether it also has categories that are too rare here to be named.</summary>
    public bool HasOther { get; init; }

    /// <summary>For numbers: the least exponent of two that their root mean square does not exceed, so that sums can be kept finely.</summary>
    public int Magnitude { get; init; }

    /// <summary>What stands behind each number, such as °C; null for nothing.</summary>
    public string? Unit { get; init; }

    /// <summary>Whether its numbers are percentages, which count as shares unless other sites leave the sign out.</summary>
    public bool IsPercent { get; init; }

    /// <summary>Whether all numbers are 0 or 1, which another site may write as no and yes.</summary>
    public bool IsBinary { get; init; }

    /// <summary>Whether an empty cell means no there, as beside crosses.</summary>
    public bool IsTicked { get; init; }

    /// <summary>Why the site would not learn from it, such as that every value is different; null where it would.</summary>
    public string? PassedOver { get; init; }

    /// <summary>Whether it says nothing of what the column holds: too few of the site's rows have a value.</summary>
    [JsonIgnore]
    public bool IsEmpty => Words is { Count: 0 } && PassedOver is null;

    /// <summary>What a site may say of a column within its disclosure threshold.</summary>
    /// <param name="declared">The values that the site's settings list for it. They rest on no row, so they are named however rare they are.</param>
    public static SiteColumn Of(ColumnProfile column, int cellMin, IReadOnlyList<string>? declared = null)
    {
        if (column.Present < cellMin)
        {
            return new SiteColumn(column.Name, ColumnKind.Category) { Words = declared ?? [] };
        }

        // What never changes at one site may do so between sites.
        string? reason = column.IsConstant && !Identifiers.TellWhose(column.Name, column.Categories) ? null : column.PassedOver;
        if (column.Kind is ColumnKind.Number or ColumnKind.Date)
        {
            return new SiteColumn(column.Name, column.Kind)
            {
                Magnitude = MagnitudeOf(column, cellMin), PassedOver = reason, Unit = column.Unit, IsPercent = column.IsPercent,
                IsBinary = NumberDisclosure.IsBinary(NumberDisclosure.Limit(column, column.Present, cellMin, isMasked: false)),
            };
        }

        IReadOnlyList<string> words = reason is null ? Named(column, cellMin, declared) : [];
        var named = new CategoryIndex(words);
        return new SiteColumn(column.Name, column.Kind)
        {
            Words = words, HasOther = reason is null && column.Categories.Any(category => named.Of(category.Value) < 0), IsTicked = column.IsTicked,
            PassedOver = reason,
        };
    }

    /// <summary>The categories or classes that a site may name.</summary>
    internal static IReadOnlyList<string> Named(ColumnProfile column, int cellMin, IReadOnlyList<string>? declared) =>
        [.. column.Categories.Where(category => category.Count >= cellMin).Select(category => category.Value).Concat(declared ?? []).DistinctBy(CategoryKey.Of)];

    internal static int MagnitudeOf(ColumnProfile column, int cellMin)
    {
        ColumnProfile disclosed = NumberDisclosure.Limit(column, column.Present, cellMin, isMasked: false);
        double square = disclosed.Present == 0 ? 0 : (disclosed.Mean * disclosed.Mean) + (disclosed.Squares / disclosed.Present);
        return square > 0 ? (int)Math.Ceiling(Math.Log2(square) / 2) : 0;
    }
}
