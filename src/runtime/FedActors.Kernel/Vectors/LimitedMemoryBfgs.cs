namespace FedActors.Core.Vectors;

/// <summary>
/// The two-loop recursion of L-BFGS (J. Nocedal, 1980). No sum is vectorised, so the result is the same on every processor.
/// </summary>
internal static class LimitedMemoryBfgs
{
    /// <summary>Divides a gradient by the curvature that earlier steps have measured. Returns null if none has.</summary>
    /// <param name="newestFirst">The steps, each with the change of the gradient that it caused.</param>
    /// <param name="precondition">Divides a vector by a first guess of the curvature, whose scale does not matter.</param>
    public static double[]? Solve(
        double[] gradient, IEnumerable<(double[] Step, double[] Change)> newestFirst, Func<double[], double[]> precondition)
    {
        (double[] Step, double[] Change, double Curvature)[] pairs =
        [
            .. from pair in newestFirst
               let curvature = Dot(pair.Step, pair.Change)
               where curvature > 0
               select (pair.Step, pair.Change, curvature),
        ];
        if (pairs is not [var newest, ..])
        {
            return null;
        }

        double[] rest = [.. gradient], shares = new double[pairs.Length];
        for (int at = 0; at < pairs.Length; at++)
        {
            shares[at] = Dot(pairs[at].Step, rest) / pairs[at].Curvature;
            AddMultiple(rest, pairs[at].Change, -shares[at]);
        }

        double scale = newest.Curvature / Dot(newest.Change, precondition(newest.Change));
        double[] solution = Array.ConvertAll(precondition(rest), value => scale * value);
        for (int at = pairs.Length - 1; at >= 0; at--)
        {
            AddMultiple(solution, pairs[at].Step, shares[at] - (Dot(pairs[at].Change, solution) / pairs[at].Curvature));
        }

        return solution;
    }

    public static double Dot(ReadOnlySpan<double> left, ReadOnlySpan<double> right)
    {
        double sum = 0;
        for (int i = 0; i < left.Length; i++)
        {
            sum += left[i] * right[i];
        }

        return sum;
    }

    public static double[] Widen(ReadOnlySpan<float> values) => Array.ConvertAll(values.ToArray(), value => (double)value);

    private static void AddMultiple(double[] sum, double[] values, double factor)
    {
        for (int i = 0; i < sum.Length; i++)
        {
            sum[i] += factor * values[i];
        }
    }
}
