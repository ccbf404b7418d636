namespace FedActors.Learning.Training;

/// <summary>Accumulates prediction counts from the last layer's outputs.</summary>
internal static unsafe class Scores
{
    /// <summary>
    /// Creates an empty set of prediction counts for the examples. Returns null if the examples have too many classes.
    /// </summary>
    public static ScoreCounts? Begin(ExampleSet examples) =>
        !examples.IsClassification ? ScoreCounts.ForValues(examples.TargetCount)
        : examples.ClassCount is >= 2 and <= ScoreCounts.ClassesMax ? ScoreCounts.ForClasses(examples.ClassCount)
        : null;

    /// <param name="examples">The example set. Regression values are counted in the targets' original units.</param>
    /// <param name="outputs">The last layer's outputs before softmax or sigmoid, float32[rows x count].</param>
    /// <returns>Whether all outputs were finite. A diverged model has no predictions to count.</returns>
    public static bool Add(ExampleSet examples, ScoreCounts counts, Loss loss, float* outputs, nint stride, int rows, int count, OutputTargets targets)
    {
        Span<double> probabilities = counts.Classes <= 64 ? stackalloc double[counts.Classes] : new double[counts.Classes];
        for (int row = 0; row < rows; row++, outputs += stride)
        {
            var z = new ReadOnlySpan<float>(outputs, count);
            if (!System.Numerics.Tensors.TensorPrimitives.IsFiniteAll(z))
            {
                return false;
            }

            if (loss == Loss.MeanSquaredError)
            {
                AddValues(examples, counts, new ReadOnlySpan<float>(targets.Values + ((nint)row * count), count), z);
                continue;
            }

            if (loss == Loss.BinaryCrossEntropy)
            {
                (probabilities[0], probabilities[1]) = (1 / (1 + Math.Exp(z[0])), 1 / (1 + Math.Exp(-z[0])));
            }
            else
            {
                Softmax(z, probabilities);
            }

            counts.Add(targets.Labels[row], probabilities);
        }

        return true;
    }

    private static void AddValues(ExampleSet examples, ScoreCounts counts, ReadOnlySpan<float> truth, ReadOnlySpan<float> answer)
    {
        if ((examples.TargetMean, examples.TargetDeviation) == (0, 1))
        {
            counts.Add(truth, answer);
            return;
        }

        float[] known = new float[truth.Length], given = new float[truth.Length];
        for (int i = 0; i < truth.Length; i++)
        {
            known[i] = (float)((truth[i] * examples.TargetDeviation) + examples.TargetMean);
            given[i] = (float)((answer[i] * examples.TargetDeviation) + examples.TargetMean);
        }

        counts.Add(known, given);
    }

    public static void Softmax(ReadOnlySpan<float> z, Span<double> probabilities)
    {
        double most = z[0], sum = 0;
        foreach (float output in z)
        {
            most = Math.Max(most, output);
        }

        for (int i = 0; i < z.Length; i++)
        {
            probabilities[i] = Math.Exp(z[i] - most);
            sum += probabilities[i];
        }

        for (int i = 0; i < z.Length; i++)
        {
            probabilities[i] /= sum;
        }
    }
}
