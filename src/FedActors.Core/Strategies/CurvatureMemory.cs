namespace FedActors.Core.Strategies;

/// <summary>
/// What L-BFGS remembers in the server's vectors: the last accepted model with its gradient, and the latest steps with the
/// changes of the gradient. Gradients omit the penalty, which can therefore change. No sum is vectorised, so the result is the
/// same on every processor.
/// </summary>
internal readonly ref struct CurvatureMemory(Span<float> vectors, int dimension)
{
    public const int PairsMax = 8;

    private readonly Span<float> _vectors = vectors;

    public static IEnumerable<string> Names =>
    [
        "accepted-model", "accepted-gradient",
        .. Enumerable.Range(0, PairsMax).SelectMany(pair => new[] { $"step-{pair}", $"gradient-change-{pair}" }),
    ];

    public Span<float> Model => Vector(0);

    public Span<float> Gradient => Vector(1);

    public static double Dot(ReadOnlySpan<double> left, ReadOnlySpan<double> right)
    {
        double sum = 0;
        for (int i = 0; i < left.Length; i++)
        {
            sum += left[i] * right[i];
        }

        return sum;
    }

    /// <summary>Returns the gradient of the penalised loss, or the change of that gradient along a step.</summary>
    /// <param name="penalty">The L2 penalty on each parameter.</param>
    public static double[] AddPenalty(ReadOnlySpan<float> gradient, ReadOnlySpan<float> parameters, double[] penalty)
    {
        var sum = new double[penalty.Length];
        for (int i = 0; i < sum.Length; i++)
        {
            sum[i] = gradient[i] + (penalty[i] * parameters[i]);
        }

        return sum;
    }

    public static double[] Widen(ReadOnlySpan<float> values) => Array.ConvertAll(values.ToArray(), value => (double)value);

    /// <summary>Stores the newest pair, and forgets the oldest.</summary>
    public void Remember(ReadOnlySpan<float> step, ReadOnlySpan<float> change)
    {
        _vectors[(2 * dimension)..^(2 * dimension)].CopyTo(_vectors[(4 * dimension)..]);
        step.CopyTo(Vector(2));
        change.CopyTo(Vector(3));
    }

    /// <summary>Divides a gradient by the estimated curvature, with the two-loop recursion of J. Nocedal (1980).</summary>
    public double[] Solve(double[] gradient, int pairs, double[] penalty)
    {
        List<(double[] Step, double[] Change, double Curvature)> newestFirst = [];
        for (int pair = 1; pair <= pairs; pair++)
        {
            double[] step = Widen(Vector(2 * pair)), change = AddPenalty(Vector((2 * pair) + 1), Vector(2 * pair), penalty);
            if (Dot(step, change) is > 0 and var curvature)
            {
                newestFirst.Add((step, change, curvature));
            }
        }

        double[] rest = [.. gradient], shares = new double[newestFirst.Count];
        foreach ((int at, (double[] step, double[] change, double curvature)) in newestFirst.Index())
        {
            shares[at] = Dot(step, rest) / curvature;
            AddMultiple(rest, change, -shares[at]);
        }

        // The first step has length 1.
        double scale = newestFirst is [var newest, ..]
            ? newest.Curvature / Dot(newest.Change, newest.Change)
            : 1 / Math.Max(Math.Sqrt(Dot(rest, rest)), float.Epsilon);
        double[] solution = Array.ConvertAll(rest, value => scale * value);
        foreach ((int at, (double[] step, double[] change, double curvature)) in newestFirst.Index().Reverse())
        {
            AddMultiple(solution, step, shares[at] - (Dot(change, solution) / curvature));
        }

        return solution;
    }

    private static void AddMultiple(double[] sum, double[] values, double factor)
    {
        for (int i = 0; i < sum.Length; i++)
        {
            sum[i] += factor * values[i];
        }
    }

    private Span<float> Vector(int index) => _vectors.Slice(index * dimension, dimension);
}
