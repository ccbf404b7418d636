using System.Buffers.Binary;

namespace FedActors.Security.Masks;

/// <summary>
/// Encodes named metrics as small integers for secure aggregation. A hash of each name selects the metric's slot in the vector,
/// so sites need not agree on a list of metrics. Sites send the names unmasked, and the seed node recomputes the slots.
/// </summary>
internal static class MetricDigits
{
    /// <summary>The maximum number of metric slots in a vector, covering both evaluation and training metrics.</summary>
    public const int SlotsMax = SecAggSetting.MetricSlotsMax;

    /// <summary>The number of elements in a slot: the digits of the total, followed by the digits of the count.</summary>
    public const int SlotLength = SecAggSetting.MetricSlotLength;

    /// <summary>Begins the names of metrics that no user has asked for. They sort last, so they displace no others.</summary>
    public const string OptionalPrefix = "~";

    // Ten 12-bit digits cover magnitudes from 2^-56 to 2^64. The sum of a digit over all sites fits in a float32 for up to
    // 4,096 sites, and in a 32-bit ring for any cohort.
    private const int Digits = SlotLength / 2, DigitBits = 12, FractionBits = 56;

    /// <summary>
    /// Returns the metrics without their values. A site sends these names unmasked along with the encoded values.
    /// </summary>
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

    /// <summary>Decodes the metrics from the sum of the sites' digits.</summary>
    /// <param name="names">
    /// The metric names reported by the sites in the sum. Names from other sites must not be included.
    /// </param>
    /// <param name="problem">The reason why a metric was omitted; null if none was.</param>
    /// <param name="sitesMin">A total over fewer sites would disclose too much about each, and is omitted.</param>
    public static IReadOnlyList<NamedMetric>? Read(
        long[] sums, IEnumerable<IReadOnlyList<NamedMetric>?> names, out string? problem, int sitesMin = SecAggSetting.CohortMin)
    {
        IReadOnlyList<NamedMetric>[] sites = [.. names.OfType<IReadOnlyList<NamedMetric>>()];
        int slots = sums.Length / SlotLength;
        var placed = sites.SelectMany(site => Place(site, slots)).ToArray();
        var shared = placed.GroupBy(each => each.Slot).Where(slot => slot.DistinctBy(each => each.Metric).Count() > 1)
            .Select(slot => slot.Key).ToHashSet();
        string? left = sites.Any(site => site.Count > slots) ? $"Only {slots} metrics fit in the encrypted sum. Report fewer "
            + "metrics." : null;
        List<NamedMetric> found = [];
        foreach (var same in placed.GroupBy(each => each.Metric))
        {
            int[] places = [.. same.Select(each => each.Slot).Distinct()];
            if (same.Key.Name.StartsWith(OptionalPrefix, StringComparison.Ordinal) && same.Count() < sitesMin)
            {
                continue;
            }

            if (places.Any(shared.Contains))
            {
                left = $"\"{same.Key.Name}\" cannot be summed with secure aggregation, because sites report different metrics. "
                    + "Make every site report metrics with the same names and kinds.";
            }
            else if (same.Count() < sitesMin)
            {
                left ??= $"\"{same.Key.Name}\" is withheld: secure aggregation needs {sitesMin} sites, but only {same.Count()} "
                    + "reported it. Check that the other sites have test data and that their node.policy allows metrics.";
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

    /// <summary>Returns one digit of the number. Every digit has the number's sign.</summary>
    private static long DigitOf(double number, int digit) =>
        (long)(Math.Truncate(Math.ScaleB(number, FractionBits - (digit * DigitBits))) % (1 << DigitBits));

    /// <summary>
    /// Assigns slots by open addressing in name order, so that the result does not depend on the order of a site's list.
    /// </summary>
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
