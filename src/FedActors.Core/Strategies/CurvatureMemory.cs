using static FedActors.Core.Vectors.LimitedMemoryBfgs;

namespace FedActors.Core.Strategies;

/// <summary>
/// What L-BFGS remembers in the server's vectors: the last accepted model with its gradient, and the latest steps with the
/// changes of the gradient. Gradients omit the penalty, which can therefore change.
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

    /// <summary>Stores the newest pair, and forgets the oldest.</summary>
    public void Remember(ReadOnlySpan<float> step, ReadOnlySpan<float> change)
    {
        _vectors[(2 * dimension)..^(2 * dimension)].CopyTo(_vectors[(4 * dimension)..]);
        step.CopyTo(Vector(2));
        change.CopyTo(Vector(3));
    }

    /// <summary>Divides a gradient by the estimated curvature. Without an estimate, the result has length 1.</summary>
    public double[] FindAscent(double[] gradient, int pairs, double[] penalty)
    {
        List<(double[] Step, double[] Change)> newestFirst = [];
        for (int pair = 1; pair <= pairs; pair++)
        {
            newestFirst.Add((Widen(Vector(2 * pair)), AddPenalty(Vector((2 * pair) + 1), Vector(2 * pair), penalty)));
        }

        double scale = 1 / Math.Max(Math.Sqrt(Dot(gradient, gradient)), float.Epsilon);
        return Solve(gradient, newestFirst, values => values) ?? Array.ConvertAll(gradient, value => scale * value);
    }

    private Span<float> Vector(int index) => _vectors.Slice(index * dimension, dimension);
}
