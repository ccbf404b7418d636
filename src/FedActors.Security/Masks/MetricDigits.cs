using System.Buffers.Binary;

namespace FedActors.Security.Masks;

/// <summary>
/// Named metrics as small whole numbers that sites add up under masks. A hash of its name gives each metric a slot, so sites
/// need not agree on a list first: they send their names in the clear, and the seed repeats their placement.
/// </summary>
internal static class MetricDigits
{
    /// <summary>Slots for the metrics of one evaluation and one training.</summary>
    public const int SlotsMax = SecAggSetting.MetricSlotsMax;

    /// <summary>A total of fewer sites is not published: it would tell too much about each.</summary>
    public const int SitesMin = SecAggSetting.CohortMin;

    /// <summary>Elements of a slot: the digits of the total, then those of the count.</summary>
    public const int SlotLength = SecAggSetting.MetricSlotLength;

    // Ten digits of 12 bits hold 2^-56 to 2^64. Their sums fit float32 for 4,096 sites, and a ring of 32 bits for any cohort.
    private const int Digits = SlotLength / 2, DigitBits = 12, FractionBits = 56;

    /// <summary>What a site sends in the clear beside its digits.</summary>
    public static IReadOnlyList<NamedMetric>? NamesOf(IReadOnlyList<NamedMetric>? metrics) =>
        metrics?.Select(metric => metric with { Total = 0, Count = 0 }).OrNull();

    public static long[] Write(IReadOnlyList<NamedMetric>? metrics, int slots)
    {
        var digits = new long[slots * SlotLength];
        foreach ((int slot, NamedMetric metric) in Place(metrics, slots))
        {
            for (int digit = 0; digit < Digits; digit++)
            {
                digits[(slot * SlotLength) + digit] = DigitOf(metric.Total, digit);
                digits[(slot * SlotLength) + Digits + digit] = DigitOf(metric.Count, digit);
            }
        }

        return digits;
    }

    /// <summary>Reads the sum of the sites' digits.</summary>
    /// <param name="names">The names of exactly those sites that are in the sum.</param>
    /// <param name="problem">Why a metric is left out; null if none is.</param>
    public static IReadOnlyList<NamedMetric>? Read(long[] sums, IEnumerable<IReadOnlyList<NamedMetric>?> names, out string? problem)
    {
        IReadOnlyList<NamedMetric>[] sites = [.. names.OfType<IReadOnlyList<NamedMetric>>()];
        int slots = sums.Length / SlotLength;
        var placed = sites.SelectMany(site => Place(site, slots)).ToArray();
        var shared = placed.GroupBy(each => each.Slot).Where(slot => slot.DistinctBy(each => each.Metric).Count() > 1)
            .Select(slot => slot.Key).ToHashSet();
        string? left = sites.Any(site => site.Count > slots) ? $"Only {slots} metrics fit the encrypted sum. Report fewer." : null;
        List<NamedMetric> found = [];
        foreach (var same in placed.GroupBy(each => each.Metric))
        {
            int[] places = [.. same.Select(each => each.Slot).Distinct()];
            if (places.Any(shared.Contains))
            {
                left = $"\"{same.Key.Name}\" cannot be added up under masks, because sites report different metrics. "
                    + "Report the same names and kinds at every site.";
            }
            else if (same.Count() < SitesMin)
            {
                left ??= $"\"{same.Key.Name}\" is withheld: a masked total needs {SitesMin} sites, and {same.Count()} reported it. "
                    + "Check the other sites' test data and node.policy.";
            }
            else
            {
                found.Add(same.Key with { Total = places.Sum(slot => Number(slot, 0)), Count = places.Sum(slot => Number(slot, Digits)) });
            }
        }

        IReadOnlyList<NamedMetric>? pooled = NamedMetrics.Pool([found], out problem);
        problem ??= left;
        return pooled;

        double Number(int slot, int offset) => Enumerable.Range(0, Digits)
            .Sum(digit => Math.ScaleB(sums[(slot * SlotLength) + offset + digit], (digit * DigitBits) - FractionBits));
    }

    /// <summary>Each digit has the sign of the number.</summary>
    private static long DigitOf(double number, int digit) =>
        (long)(Math.Truncate(Math.ScaleB(number, FractionBits - (digit * DigitBits))) % (1 << DigitBits));

    /// <summary>Open addressing in the order of the names, so that the order of a site's list makes no difference.</summary>
    private static IEnumerable<(int Slot, NamedMetric Metric)> Place(IReadOnlyList<NamedMetric>? metrics, int slots)
    {
        var places = new Dictionary<NamedMetric, int>(ReferenceEqualityComparer.Instance);
        metrics ??= [];
        foreach (NamedMetric metric in metrics.OrderBy(each => each.IsOfTraining).ThenBy(each => each.Name, StringComparer.Ordinal).Take(slots))
        {
            int slot = BinaryPrimitives.ReadUInt16LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(metric.Label))) % slots;
            while (places.ContainsValue(slot))
            {
                slot = (slot + 1) % slots;
            }

            places[metric] = slot;
        }

        return metrics.Where(places.ContainsKey).Select(metric => (places[metric], metric));
    }
}
