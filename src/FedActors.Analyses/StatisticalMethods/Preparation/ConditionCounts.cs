using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.StatisticalMethods.Preparation;

/// <summary>
/// The numbers of people that conditions separate from the rest, alone and in pairs. They are additive over sites.
/// </summary>
internal static class ConditionCounts
{
    public static int Length(int conditions) => 2 * SymmetricSystem.PackedLength(conditions);

    /// <summary>For each pair, counts the people with rows in which the two differ and those in which they agree.</summary>
    /// <param name="conditions">Each condition's value in each row. A condition is also paired with "false".</param>
    public static long[] Of(IReadOnlyList<double[]> conditions, People people) =>
        [.. conditions.SelectMany(
            (one, i) => conditions.Take(i).Append(new double[one.Length]).SelectMany(other => Between(one, other, people)))];

    /// <summary>Returns the numbers of people for whom one of the counted conditions holds, and does not hold.</summary>
    public static long[] Sides(long[] counts, int condition) => counts[(Length(condition + 1) - 2)..Length(condition + 1)];

    public static long[] Between(double[] one, double[] other, People people) =>
        people.CountByCell(2, row => one[row] == 1 != (other[row] == 1) ? 0 : 1);

    /// <summary>Names the first condition or pair that separates a few rows, or returns null.</summary>
    public static string? Rare(IReadOnlyList<Expression> conditions, long[] counts, int cellMin) => conditions
        .SelectMany((one, i) =>
            conditions.Take(i).Select(other => $"the difference between {other} and {one}").Append($"the condition {one}"))
        .Zip(counts.Chunk(2)).FirstOrDefault(pair => pair.Second.Any(count => Threshold.IsFew(count, cellMin))).First;
}
