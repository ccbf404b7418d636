namespace FedActors.Learning.Kernels;

/// <summary>Computes the losses of a batch from the last layer's outputs, and optionally their gradient.</summary>
internal static unsafe class LossKernel
{
    /// <param name="outputs">The last layer's outputs before softmax or sigmoid, float32[rows x count].</param>
    /// <param name="stride">The row stride of both the outputs and the gradient.</param>
    /// <param name="targets">
    /// The labels, or the target values for the squared error. Class weights affect the gradient but not the reported loss.
    /// </param>
    /// <param name="gradient">
    /// Receives the gradient of the summed loss with respect to the outputs, multiplied by the scale; null to compute only the
    /// loss.
    /// </param>
    /// <param name="scale">
    /// The factor for the gradient: 1 / batch size, multiplied by the negative learning rate if the gradient is applied
    /// directly as a step.
    /// </param>
    public static LossTally Run(
        Loss loss, float* outputs, nint stride, int rows, int count, OutputTargets targets, float* gradient, float scale)
    {
        double sum = 0;
        long correct = 0;
        for (int row = 0; row < rows; row++, outputs += stride)
        {
            var z = new ReadOnlySpan<float>(outputs, count);
            Span<float> d = gradient == null ? default : new Span<float>(gradient + (row * stride), count);
            float share = targets.ClassWeights == null ? scale : scale * targets.ClassWeights[targets.Labels[row]];
            switch (loss)
            {
                case Loss.CrossEntropy:
                    sum += CrossEntropy(z, targets.Labels[row], d, share, out bool hit);
                    correct += hit ? 1 : 0;
                    break;
                case Loss.BinaryCrossEntropy:
                    sum += BinaryCrossEntropy(z[0], targets.Labels[row], d, share);
                    correct += (targets.Labels[row] == 1 ? z[0] > 0 : z[0] < 0) ? 1 : 0;
                    break;
                default:
                    sum += SquaredError(z, new ReadOnlySpan<float>(targets.Values + ((nint)row * count), count), d, scale);
                    break;
            }
        }

        return new LossTally(sum, correct);
    }

    /// <summary>Computes log(sum of exp(z)) - z[label]. The outputs are shifted by their maximum to avoid overflow.</summary>
    private static double CrossEntropy(ReadOnlySpan<float> z, int label, Span<float> d, float scale, out bool hit)
    {
        int best = 0;
        for (int i = 1; i < z.Length; i++)
        {
            best = z[i] > z[best] ? i : best;
        }

        float sum = 0;
        for (int i = 0; i < z.Length; i++)
        {
            float e = MathF.Exp(z[i] - z[best]);
            sum += e;
            if (!d.IsEmpty)
            {
                d[i] = e;
            }
        }

        if (!d.IsEmpty)
        {
            float factor = scale / sum;
            for (int i = 0; i < d.Length; i++)
            {
                d[i] *= factor;
            }

            d[label] -= scale;
        }

        // A tie for the largest output does not count as a correct prediction. The variable "best" is the index of the first
        // maximum.
        hit = best == label && !float.IsNaN(sum) && !z[(label + 1)..].Contains(z[label]);
        return Math.Log(sum) + z[best] - z[label];
    }

    /// <summary>Computes max(z, 0) - z y + log(1 + exp(-|z|)), which cannot overflow.</summary>
    private static double BinaryCrossEntropy(float z, int label, Span<float> d, float scale)
    {
        double tail = Math.Exp(-Math.Abs((double)z));
        if (!d.IsEmpty)
        {
            double probability = z >= 0 ? 1 / (1 + tail) : tail / (1 + tail);
            d[0] = (float)((probability - label) * scale);
        }

        return Math.Max(z, 0f) - (z * label) + Math.Log(1 + tail);
    }

    private static double SquaredError(ReadOnlySpan<float> z, ReadOnlySpan<float> target, Span<float> d, float scale)
    {
        double sum = 0;
        for (int i = 0; i < z.Length; i++)
        {
            float error = z[i] - target[i];
            sum += (double)error * error;
            if (!d.IsEmpty)
            {
                d[i] = 2 * scale / z.Length * error;
            }
        }

        return sum / z.Length;
    }
}

/// <summary>The total loss of a set of examples, and the number of examples that were classified correctly.</summary>
internal readonly record struct LossTally(double LossSum, long Correct)
{
    public static LossTally operator +(LossTally left, LossTally right) => new(left.LossSum + right.LossSum, left.Correct + right.Correct);
}

/// <summary>The targets of a batch: one label or one row of values per example.</summary>
internal unsafe struct OutputTargets
{
    public int* Labels;
    public float* Values;

    /// <summary>The weight of each class in the gradient; null for equal weights.</summary>
    public float* ClassWeights;
}
