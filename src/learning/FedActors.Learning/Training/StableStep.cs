namespace FedActors.Learning.Training;

/// <summary>
/// Computes the largest learning rate at which SGD converges on a linear regression. With correlated columns, such as height in
/// centimetres and in inches, a rate that is safe for a single column can make training diverge.
/// </summary>
/// <remarks>
/// The result is half of the mini-batch rate in S. Ma, R. Bassily and M. Belkin, "The power of interpolation", ICML 2018. It
/// depends on the largest eigenvalue of the features' second-moment matrix and the largest row norm.
/// </remarks>
internal static class StableStep
{
    private const int RowsMax = 4096;
    private const int Iterations = 12;

    public static double Of(ExampleSet examples, int batch)
    {
        // Sample a few thousand rows, which is enough for a good estimate. Scalar sums in a fixed order give bit-identical
        // results on every processor.
        int apart = 1 + ((examples.Count - 1) / RowsMax);
        int rows = 1 + ((examples.Count - 1) / apart), width = examples.FeatureCount;
        double longest = 0;
        int longestRow = 0;
        for (int row = 0; row < rows; row++)
        {
            double square = 1;
            foreach (float value in RowOf(examples, row * apart))
            {
                square += (double)value * value;
            }

            (longest, longestRow) = square > longest ? (square, row) : (longest, longestRow);
        }

        // The last element corresponds to the intercept, whose feature is constant.
        var direction = new double[width + 1];
        direction[width] = 1;
        Add(RowOf(examples, longestRow * apart), 1, direction);
        double largest = 0;
        for (int i = 0; i < Iterations; i++)
        {
            double length = Math.Sqrt(Dot(direction, direction));
            var next = new double[width + 1];
            for (int row = 0; row < rows; row++)
            {
                ReadOnlySpan<float> values = RowOf(examples, row * apart);
                double along = direction[width] / length;
                for (int column = 0; column < width; column++)
                {
                    along += values[column] * direction[column] / length;
                }

                Add(values, along / rows, next);
                next[width] += along / rows;
            }

            (direction, largest) = (next, Math.Sqrt(Dot(next, next)));
        }

        return batch / (2 * (((batch - 1) * largest) + longest));
    }

    private static ReadOnlySpan<float> RowOf(ExampleSet examples, int row) => examples.GetRows(row, 1);

    private static void Add(ReadOnlySpan<float> values, double factor, double[] sum)
    {
        for (int column = 0; column < values.Length; column++)
        {
            sum[column] += values[column] * factor;
        }
    }

    private static double Dot(double[] a, double[] b)
    {
        double sum = 0;
        for (int i = 0; i < a.Length; i++)
        {
            sum += a[i] * b[i];
        }

        return sum;
    }
}
