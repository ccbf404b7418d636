namespace FedActors.Learning.Predictions;

internal enum MarginKind
{
    /// <summary>The margin is the predicted number.</summary>
    Value,

    /// <summary>The margin is the logarithm of the predicted number.</summary>
    Logarithm,

    /// <summary>Each class has a margin, or the only margin is the log odds of the second class.</summary>
    Logits,
}

/// <summary>The last stage of a <see cref="TableModel"/>, which turns margins into probabilities or numbers.</summary>
/// <param name="Margins">The number of margins of a row.</param>
/// <param name="Apply">Returns the scores for the margins of some rows, which it may overwrite.</param>
internal sealed record OutputLink(MarginKind Kind, int Margins, Func<double[], double[]> Apply)
{
    public static readonly OutputLink Identity = new(MarginKind.Value, 1, margins => margins);

    public static readonly OutputLink NonNegative =
        new(MarginKind.Value, 1, margins => Array.ConvertAll(margins, margin => Math.Max(0, margin)))
        {
            Bounds = (0, double.PositiveInfinity),
        };

    public static readonly OutputLink Logistic = new(MarginKind.Logits, 1, ApplyLogistic);

    /// <summary>The range to which <see cref="Apply"/> clamps a margin; null if there is none.</summary>
    public (double Min, double Max)? Bounds { get; init; }

    /// <param name="margins">If it is 1, there are two classes, and the first has the margin 0.</param>
    public static OutputLink CreateSoftmax(int margins) =>
        new(MarginKind.Logits, margins, all => ApplySoftmax(margins == 1 ? PrependZeros(all) : all, Math.Max(2, margins)));

    private static double[] PrependZeros(double[] margins)
    {
        var pairs = new double[2 * margins.Length];
        for (int row = 0; row < margins.Length; row++)
        {
            pairs[(2 * row) + 1] = margins[row];
        }

        return pairs;
    }

    private static double[] ApplyLogistic(double[] margins)
    {
        var scores = new double[2 * margins.Length];
        for (int row = 0; row < margins.Length; row++)
        {
            double second = 1 / (1 + Math.Exp(-margins[row]));
            (scores[2 * row], scores[(2 * row) + 1]) = (1 - second, second);
        }

        return scores;
    }

    private static double[] ApplySoftmax(double[] margins, int classes)
    {
        for (int first = 0; first < margins.Length; first += classes)
        {
            Span<double> row = margins.AsSpan(first, classes);
            double max = double.NegativeInfinity, sum = 0;
            foreach (double margin in row)
            {
                max = Math.Max(max, margin);
            }

            foreach (ref double value in row)
            {
                sum += value = Math.Exp(value - max);
            }

            foreach (ref double value in row)
            {
                value /= sum;
            }
        }

        return margins;
    }
}
