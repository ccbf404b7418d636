using System.Numerics.Tensors;

namespace FedActors.Learning.Training;

/// <summary>
/// Implements the forward and backward passes of hidden-layer normalisation on the working copy of the weights.
/// </summary>
/// <remarks>
/// S. Ioffe, C. Szegedy, "Batch normalization", ICML 2015, algorithms 1 and 2, with running statistics of momentum 0.1 and
/// unbiased variances as in PyTorch; J. L. Ba, J. R. Kiros, G. E. Hinton, "Layer normalization", 2016; Y. Wu, K. He, "Group
/// normalization", ECCV 2018. Layer normalisation is the special case of one group. Batches of more than 256 examples are
/// normalised 256 at a time.
/// </remarks>
internal sealed unsafe class NormalisationPass
{
    public const float Momentum = 0.1f;
    private const float Epsilon = 1e-5f;

    private readonly NetworkPlan _plan;
    private readonly float*[] _normalised, _inverse;
    private readonly int _rowsMax;

    public NormalisationPass(NetworkPlan plan, Scratch scratch, int rowsMax)
    {
        (_plan, _rowsMax) = (plan, rowsMax);
        (_normalised, _inverse) = (new float*[plan.Layers.Length], new float*[plan.Layers.Length]);
        for (int layer = 0; layer < plan.Layers.Length; layer++)
        {
            if (plan.Layers[layer].Norm.Exists)
            {
                _normalised[layer] = scratch.Take((long)rowsMax * plan.Layers[layer].OutputStride);
                _inverse[layer] = scratch.Take(InverseLength(plan.Layers[layer], rowsMax));
            }
        }
    }

    /// <summary>How batch normalisation treats the next training batch.</summary>
    public BatchStatistics Mode { get; set; }

    public static long ScratchLength(NetworkPlan plan, int rowsMax)
    {
        long length = 0;
        foreach (ref readonly LayerPlan layer in plan.Layers)
        {
            length += layer.Norm.Exists
                ? Scratch.Rounded((long)rowsMax * layer.OutputStride) + Scratch.Rounded(InverseLength(layer, rowsMax))
                : 0;
        }

        return length;
    }

    /// <summary>
    /// Returns the length of the buffer for inverse standard deviations: one per unit for batch normalisation, otherwise one
    /// per group of each example.
    /// </summary>
    private static long InverseLength(in LayerPlan layer, int rowsMax) => Math.Max((long)rowsMax * layer.Norm.Groups, layer.OutputStride);

    /// <summary>Computes y = scale (x - mean) / deviation + shift, in place.</summary>
    /// <param name="work">The working copy. Its running statistics are updated during training.</param>
    public void Forward(int index, float* work, float* y, int rows, bool isTraining)
    {
        LayerPlan layer = _plan.Layers[index];
        int width = layer.Layout.Outputs, stride = layer.OutputStride;
        float* normalised = _normalised[index], inverse = _inverse[index];
        if (!layer.Norm.IsOfBatch)
        {
            int groups = layer.Norm.Groups, units = width / groups;
            for (int group = 0; group < rows * groups; group++)
            {
                nint start = ((nint)(group / groups) * stride) + (group % groups * units);
                var x = new Span<float>(y + start, units);
                float mean = TensorPrimitives.Sum<float>(x) / units;
                TensorPrimitives.Subtract(x, mean, x);
                inverse[group] = 1 / MathF.Sqrt((TensorPrimitives.SumOfSquares<float>(x) / units) + Epsilon);
                TensorPrimitives.Multiply(x, inverse[group], new Span<float>(normalised + start, units));
            }
        }
        else
        {
            NormaliseBatch(layer, work, y, normalised, inverse, rows, isTraining ? Mode : BatchStatistics.Stored);
        }

        ReadOnlySpan<float> scale = new(work + layer.Norm.WorkOffset, width), shift = new(work + layer.Norm.WorkOffset + layer.Layout.PaddedOutputs, width);
        for (int row = 0; row < rows; row++)
        {
            TensorPrimitives.MultiplyAdd(new ReadOnlySpan<float>(normalised + ((nint)row * stride), width), scale, shift, new Span<float>(y + ((nint)row * stride), width));
        }
    }

    /// <summary>
    /// Converts the loss gradient with respect to y into the gradient with respect to x, in place. Also accumulates the
    /// gradients of scale and shift: destination = share * destination + gradient.
    /// </summary>
    /// <param name="work">
    /// The working copy of the weights that the forward pass used. This buffer may also be the destination.
    /// </param>
    /// <param name="destination">
    /// The buffer that receives the gradients of scale and shift, in the layout of the working copy.
    /// </param>
    public void Backward(int index, float* work, float* gradient, int rows, float* destination, float share)
    {
        LayerPlan layer = _plan.Layers[index];
        int width = layer.Layout.Outputs, stride = layer.OutputStride, padded = layer.Layout.PaddedOutputs;
        float* normalised = _normalised[index], inverse = _inverse[index];
        float[] ofScale = new float[width], ofShift = new float[width], scale = new ReadOnlySpan<float>(work + layer.Norm.WorkOffset, width).ToArray();
        for (int row = 0; row < rows; row++)
        {
            ReadOnlySpan<float> d = new(gradient + ((nint)row * stride), width);
            TensorPrimitives.Add(ofShift, d, ofShift);
            TensorPrimitives.MultiplyAdd(d, new ReadOnlySpan<float>(normalised + ((nint)row * stride), width), ofScale, ofScale);
        }

        for (int row = 0; row < rows; row++)
        {
            Span<float> d = new(gradient + ((nint)row * stride), width);
            ReadOnlySpan<float> x = new(normalised + ((nint)row * stride), width);
            if (layer.Norm.IsOfBatch && Mode == BatchStatistics.Stored)
            {
                TensorPrimitives.Multiply(d, scale, d);
                TensorPrimitives.Multiply(d, new ReadOnlySpan<float>(inverse, width), d);
            }
            else if (layer.Norm.IsOfBatch)
            {
                for (int i = 0; i < width; i++)
                {
                    d[i] = scale[i] * inverse[i] * (d[i] - (ofShift[i] / rows) - (x[i] * ofScale[i] / rows));
                }
            }
            else
            {
                TensorPrimitives.Multiply(d, scale, d);
                int groups = layer.Norm.Groups, units = width / groups;
                for (int group = 0; group < groups; group++)
                {
                    BackwardGroup(d.Slice(group * units, units), x.Slice(group * units, units), inverse[(row * groups) + group]);
                }
            }
        }

        Span<float> scales = new(destination + layer.Norm.WorkOffset, width), shifts = new(destination + layer.Norm.WorkOffset + padded, width);
        TensorPrimitives.MultiplyAdd(scales, share, ofScale, scales);
        TensorPrimitives.MultiplyAdd(shifts, share, ofShift, shifts);
    }

    private static void BackwardGroup(Span<float> d, ReadOnlySpan<float> x, float inverse)
    {
        float mean = TensorPrimitives.Sum<float>(d) / d.Length, along = TensorPrimitives.Dot(d, x) / d.Length;
        for (int i = 0; i < d.Length; i++)
        {
            d[i] = inverse * (d[i] - mean - (x[i] * along));
        }
    }

    private static void NormaliseBatch(
        in LayerPlan layer, float* work, float* y, float* normalised, float* inverse, int rows, BatchStatistics mode)
    {
        int width = layer.Layout.Outputs, stride = layer.OutputStride;
        Span<float> running = new(work + layer.Norm.StatisticsOffset, width), variances = new(work + layer.Norm.StatisticsOffset + layer.Layout.PaddedOutputs, width);
        float[] mean = running.ToArray(), variance = variances.ToArray();
        if (mode != BatchStatistics.Stored)
        {
            Array.Clear(mean);
            Array.Clear(variance);
            for (int row = 0; row < rows; row++)
            {
                TensorPrimitives.Add(mean, new ReadOnlySpan<float>(y + ((nint)row * stride), width), mean);
            }

            TensorPrimitives.Divide(mean, rows, mean);
            for (int row = 0; row < rows; row++)
            {
                for (int i = 0; i < width; i++)
                {
                    float apart = y[((nint)row * stride) + i] - mean[i];
                    variance[i] += apart * apart / rows;
                }
            }
        }

        if (mode == BatchStatistics.Tracked)
        {
            TensorPrimitives.Multiply(running, 1 - Momentum, running);
            TensorPrimitives.MultiplyAdd(mean, Momentum, running, running);
            TensorPrimitives.Multiply(variances, 1 - Momentum, variances);
            TensorPrimitives.MultiplyAdd(variance, Momentum * rows / Math.Max(1, rows - 1), variances, variances);
        }

        for (int i = 0; i < width; i++)
        {
            inverse[i] = 1 / MathF.Sqrt(Math.Max(0, variance[i]) + Epsilon);
        }

        for (int row = 0; row < rows; row++)
        {
            Span<float> x = new(normalised + ((nint)row * stride), width);
            TensorPrimitives.Subtract(new ReadOnlySpan<float>(y + ((nint)row * stride), width), mean, x);
            TensorPrimitives.Multiply(x, new ReadOnlySpan<float>(inverse, width), x);
        }
    }
}

/// <summary>The statistics by which a training batch is normalised.</summary>
internal enum BatchStatistics
{
    /// <summary>The batch's own, towards which the running statistics move.</summary>
    Tracked,

    /// <summary>The batch's own, while the running statistics stay as they are.</summary>
    Untracked,

    /// <summary>The running statistics, as in an evaluation.</summary>
    Stored,
}
