namespace FedActors.Data.Tables.Options;

/// <summary>What a program's rows say about a column, beside its cells.</summary>
/// <param name="Slot">Null unless the column is an element of a vector.</param>
/// <param name="HasOffsets">Whether the column has times that are not in UTC, and were written with their offsets.</param>
internal sealed record SuppliedColumn(VectorSlot? Slot, bool HasOffsets)
{
    /// <summary>Whether an infinite number was written as an empty cell.</summary>
    public bool HasInfinity { get; init; }

    /// <summary>Names the columns with infinite numbers; null if there are none.</summary>
    public static string? DescribeInfinities(IEnumerable<SuppliedColumn> columns, IEnumerable<string> names)
    {
        string[] found = [.. columns.Zip(names).Where(each => each.First.HasInfinity).Select(each => each.Second)];
        return found is [] ? null : $"infinite numbers in {Quote.List(found)} count as missing values";
    }
}
