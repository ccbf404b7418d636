using FedActors.Analyses.Features;

namespace FedActors.Analyses.Fitters.Additive;

/// <summary>
/// The slots of a feature that too few people have, and the slot in which a linear model fits their rows instead. Slot 0 holds
/// the missing values. A category has one more for each level, and a number has one for all its values.
/// </summary>
/// <remarks>
/// It is not enough to leave the terms out. The other slots' terms add up to the intercept, which would then fit the few rows.
/// </remarks>
internal static class ScarceSlots
{
    public static int CountSlots(PlannedFeature feature) => 1 + Math.Max(1, feature.Levels);

    /// <summary>Counts the people in each slot of each feature.</summary>
    public static long[][] CountPeople(FeaturePlan plan, PlannedRows planned, int[] rows, People people)
    {
        int[] byPerson = people.Repeat ? [.. rows.OrderBy(row => people[row])] : rows;
        var values = new double[planned.Count];
        long[] Count(PlannedFeature feature, NumberColumn column)
        {
            column.CopyTo(0, values);
            var counts = new long[CountSlots(feature)];
            int[] lastPerson = [.. Enumerable.Repeat(-1, counts.Length)];
            foreach (int row in byPerson)
            {
                int slot = FindSlot(feature, values[row]);
                counts[slot] += lastPerson[slot] == people[row] ? 0 : 1;
                lastPerson[slot] = people[row];
            }

            return counts;
        }

        return [.. plan.Features.Zip(planned.Features, Count)];
    }

    /// <summary>
    /// Returns the slot that receives the rows, followed by the scarce slots. They count as missing if that makes enough people,
    /// and otherwise as the most frequent slot.
    /// </summary>
    public static int[] ChooseMove(long[] people, FitThreshold fit)
    {
        int[] scarce = [.. Enumerable.Range(0, people.Length).Where(slot => fit.IsScarce(people[slot]))];

        // One person can be in as many slots as they have rows.
        long together = scarce.Sum(slot => people[slot]) / Math.Max(1, fit.RowsPerPerson);
        bool fillsMissing = !fit.IsScarce(Math.Max(people[0], together)) || scarce.Length == people.Length;
        return [fillsMissing ? 0 : Array.IndexOf(people, people.Max()), .. scarce];
    }

    /// <param name="move">See <see cref="ChooseMove"/>.</param>
    public static void Move(PlannedFeature feature, int[] move, Span<double> values)
    {
        if (move is not [var target, _, ..])
        {
            return;
        }

        double substitute = (target, feature.Levels) switch
        {
            (0, _) => double.NaN,
            (_, 0) => feature.Mean,
            _ => target - 1,
        };
        var isScarce = new bool[CountSlots(feature)];
        foreach (int slot in move.AsSpan(1))
        {
            isScarce[slot] = true;
        }

        foreach (ref double value in values)
        {
            value = isScarce[FindSlot(feature, value)] ? substitute : value;
        }
    }

    private static int FindSlot(PlannedFeature feature, double value)
    {
        if (feature.Levels == 0)
        {
            return double.IsFinite(value) ? 1 : 0;
        }

        return value >= 0 && value < feature.Levels ? 1 + (int)value : 0;
    }
}
