using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.Preparation;

/// <summary>
/// The numbers of rows that conditions separate from the rest, alone and in pairs. They are additive over sites.
/// </summary>
internal static class ConditionCounts
{
    public static int Length(int conditions) => 2 * SymmetricSystem.PackedLength(conditions);

    /// <summary>For each pair, counts the rows in which the two differ and those in which they agree.</summary>
    /// <param name="conditions">Each condition's value in each row. A condition is also paired with "false".</param>
    public static long[] Of(IReadOnlyList<double[]> conditions) =>
        [.. conditions.SelectMany(
            (one, i) => conditions.Take(i).Append(new double[one.Length]).SelectMany(other => Between(one, other)))];

    /// <summary>Returns the numbers of rows in which one of the counted conditions holds, and does not hold.</summary>
    public static long[] Sides(long[] counts, int condition) => counts[(Length(condition + 1) - 2)..Length(condition + 1)];

    public static long[] Between(double[] one, double[] other)
    {
        long differing = 0;
        for (int row = 0; row < one.Length; row++)
        {
            differing += one[row] == 1 != (other[row] == 1) ? 1 : 0;
        }

        return [differing, one.Length - differing];
    }

    /// <summary>Names the first condition or pair that separates a few rows, or returns null.</summary>
    public static string? Rare(IReadOnlyList<Expression> conditions, long[] counts, int cellMin) => conditions
        .SelectMany((one, i) =>
            conditions.Take(i).Select(other => $"the difference between {other} and {one}").Append($"the condition {one}"))
        .Zip(counts.Chunk(2)).FirstOrDefault(pair => pair.Second.Any(count => Threshold.IsFew(count, cellMin))).First;
}
