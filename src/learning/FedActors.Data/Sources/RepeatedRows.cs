using System.Runtime.InteropServices;

namespace FedActors.Data.Sources;

/// <summary>Tells rows that were copied from rows that are equal by chance, as they are in a table of categories.</summary>
/// <remarks>Each method takes a hash of each row's cells.</remarks>
internal static class RepeatedRows
{
    // Chance produces the patterns below far less than once in a thousand tables if they cover this many rows.
    private const int EvidenceMin = 20;
    private const double FrequentShare = 0.1;

    /// <summary>Whether so many rows equal an earlier one that holding equal rows out together would distort a model.</summary>
    public static bool AreFrequent(ulong[] contents) =>
        contents.Length - CountEach(contents).Count > FrequentShare * contents.Length;

    /// <summary>Whether the table, or a large part of it, is in the source more than once.</summary>
    public static bool AreCopies(ulong[] contents)
    {
        Dictionary<ulong, int> counts = CountEach(contents);
        return counts.Count < contents.Length && (HasExcess(counts.Values, contents.Length) || HasEqualHalves(contents));
    }

    /// <summary>
    /// Let n(k) be the number of distinct rows that occur k times. For independent rows, the counts are a mixture of Poisson
    /// distributions, so k n(k)² is expected to be at most (k + 1) n(k - 1) n(k + 1). Copies raise one n(k) far above that.
    /// </summary>
    private static bool HasExcess(IEnumerable<int> counts, int rows)
    {
        const double Margin = 4;
        Dictionary<int, int> distinct = counts.CountBy(count => count).ToDictionary();
        double Bound(int times) => Margin + distinct.GetValueOrDefault(times);
        bool IsExcess(int times, double found) => times > 1 && found >= EvidenceMin && times * found > FrequentShare * rows
            && times * found * found > Margin * (times + 1) * Bound(times - 1) * Bound(times + 1);
        return distinct.Any(each => IsExcess(each.Key, each.Value));
    }

    /// <summary>
    /// A table of a few categories has too few distinct rows for their counts to show a copy, but their order does.
    /// </summary>
    private static bool HasEqualHalves(ulong[] contents)
    {
        int half = contents.Length / 2;
        return contents.AsSpan(0, half).SequenceEqual(contents.AsSpan(^half))
            && Enumerable.Range(1, half).Count(row => contents[row] != contents[row - 1]) >= EvidenceMin;
    }

    private static Dictionary<ulong, int> CountEach(ulong[] contents)
    {
        var counts = new Dictionary<ulong, int>(contents.Length);
        foreach (ulong content in contents)
        {
            CollectionsMarshal.GetValueRefOrAddDefault(counts, content, out _)++;
        }

        return counts;
    }
}
