using System.Numerics.Tensors;

namespace FedActors.Learning.Training;

/// <summary>
/// The memory layout of the working copy of a model, on which the kernels operate. It also converts between the flat model
/// vector and the working copy.
/// </summary>
internal sealed unsafe class NetworkPlan
{
    private readonly LayerPlan[] _layers;

    // Used when only some tensors are trained: a mask that is 1 for each trained element, and the values of the frozen
    // elements. Both use the layout of the working copy of the weights.
    private readonly float[]? _trained, _rest;

    public NetworkPlan(ModelSpec spec, ModelPart? part = null)
    {
        Spec = spec;
        _layers = new LayerPlan[spec.Sizes.Count - 1];
        int offset = 0, statistics = 0;
        for (int layer = 0; layer < _layers.Length; layer++)
        {
            TensorShape weight = spec.TensorOf(layer, "weight"), bias = spec.TensorOf(layer, "bias");
            var layout = new PanelLayout(spec.Sizes[layer], spec.Sizes[layer + 1]);
            int stride = PanelLayout.RowStride(layout.Outputs);
            bool isNormalised = spec.Normalisation != Normalisation.None && layer < _layers.Length - 1;
            _layers[layer] = new LayerPlan(layout, offset, weight.Offset, bias.Offset, stride, isNormalised
                ? new NormPlan(offset + layout.Length, spec.Normalisation == Normalisation.Batch ? statistics : -1, spec.TensorOf(layer, "norm.weight").Offset, spec.Groups)
                : NormPlan.None);
            offset = checked(offset + layout.Length + (isNormalised ? 2 * layout.PaddedOutputs : 0));
            statistics += _layers[layer].Norm.IsOfBatch ? 2 * layout.PaddedOutputs : 0;
            OutputStrideMax = Math.Max(OutputStrideMax, stride);
        }

        // Running statistics are not trained, so place them after everything that the optimiser updates.
        foreach (ref LayerPlan layer in _layers.AsSpan())
        {
            layer = layer.Norm.IsOfBatch ? layer with { Norm = layer.Norm with { StatisticsOffset = offset + layer.Norm.StatisticsOffset } } : layer;
        }

        (WorkLength, CopyLength) = (offset, checked(offset + statistics));
        if (part is not null)
        {
            float[] ones = new float[part.Shape.Dimension], mask = new float[spec.Shape.Dimension], rest = part.Whole.Values.ToArray();
            part.Put(ones, rest);
            ones.AsSpan().Fill(1);
            part.Put(ones, mask);
            (_trained, _rest) = (Packed(mask), Packed(rest));
        }
    }

    public ModelSpec Spec { get; }

    public ReadOnlySpan<LayerPlan> Layers => _layers;

    /// <summary>The number of trained float32 elements in the working copy, including padding, which is always zero.</summary>
    public int WorkLength { get; }

    /// <summary>
    /// The number of float32 elements in a working copy, including the running statistics after the trained elements.
    /// </summary>
    public int CopyLength { get; }

    public int OutputStrideMax { get; }

    public void Pack(float* model, float* work)
    {
        foreach (ref readonly LayerPlan layer in Layers)
        {
            LayerKernel.Pack(layer.Layout, model + layer.WeightOffset, model + layer.BiasOffset, work + layer.WorkOffset);
            foreach ((int inWork, int inModel, int length) in Vectors(layer))
            {
                new Span<float>(work + inWork, layer.Layout.PaddedOutputs).Clear();
                new ReadOnlySpan<float>(model + inModel, length).CopyTo(new Span<float>(work + inWork, length));
            }
        }
    }

    public void Unpack(float* work, float* model)
    {
        foreach (ref readonly LayerPlan layer in Layers)
        {
            LayerKernel.Unpack(layer.Layout, work + layer.WorkOffset, model + layer.WeightOffset, model + layer.BiasOffset);
            foreach ((int inWork, int inModel, int length) in Vectors(layer))
            {
                new ReadOnlySpan<float>(work + inWork, length).CopyTo(new Span<float>(model + inModel, length));
            }
        }
    }

    private float[] Packed(float[] model)
    {
        var work = new float[CopyLength];
        fixed (float* from = model, to = work)
        {
            Pack(from, to);
        }

        return work;
    }

    /// <summary>
    /// Returns the offsets and lengths of a layer's normalisation vectors: scale, shift, running mean and running variance.
    /// </summary>
    private static IEnumerable<(int InWork, int InModel, int Length)> Vectors(LayerPlan layer)
    {
        int padded = layer.Layout.PaddedOutputs, length = layer.Layout.Outputs;
        for (int vector = 0; vector < (layer.Norm.IsOfBatch ? 4 : layer.Norm.Exists ? 2 : 0); vector++)
        {
            int inWork = vector < 2 ? layer.Norm.WorkOffset + (vector * padded) : layer.Norm.StatisticsOffset + ((vector - 2) * padded);
            yield return (inWork, layer.Norm.ModelOffset + (vector * length), length);
        }
    }

    /// <summary>Restores the frozen parameters to their original values after an optimiser step.</summary>
    /// <param name="length">The number of elements to process: <see cref="WorkLength"/> or <see cref="CopyLength"/>.</param>
    public void KeepRest(float* work, int length)
    {
        if (_trained is not null)
        {
            var values = new Span<float>(work, length);
            TensorPrimitives.MultiplyAdd(values, _trained.AsSpan(0, length), _rest.AsSpan(0, length), values);
        }
    }

    /// <summary>Resets the padding of a working copy to zero, after an operation that wrote to the whole buffer.</summary>
    public void ClearPadding(float* work)
    {
        foreach (ref readonly LayerPlan layer in Layers)
        {
            LayerKernel.ClearPadding(layer.Layout, work + layer.WorkOffset);
        }
    }
}

/// <summary>The offsets of one layer's weights in the working copy and in the flat model vector.</summary>
/// <param name="WorkOffset">The layer's offset in the working copy, aligned to a cache line.</param>
/// <param name="OutputStride">The row stride of the layer's outputs and of their gradients.</param>
internal readonly record struct LayerPlan(PanelLayout Layout, int WorkOffset, int WeightOffset, int BiasOffset, int OutputStride, NormPlan Norm);

/// <summary>
/// The offsets of a normalisation layer in the working copy and the flat model. Each vector has one element per output.
/// </summary>
/// <param name="WorkOffset">
/// The offset of the scale and shift vectors in the working copy, each padded to a multiple of 16 elements; -1 if the layer is
/// not normalised.
/// </param>
/// <param name="StatisticsOffset">
/// The offset of the running mean and variance in the working copy, after all trained values; -1 if there are none.
/// </param>
/// <param name="ModelOffset">The offset of scale, shift and the running statistics in the flat model.</param>
/// <param name="Groups">The number of groups of units that are normalised separately within each example.</param>
internal readonly record struct NormPlan(int WorkOffset, int StatisticsOffset, int ModelOffset, int Groups)
{
    /// <summary>A layer without normalisation.</summary>
    public static NormPlan None { get; } = new(-1, -1, -1, 1);

    public bool Exists => WorkOffset >= 0;

    public bool IsOfBatch => StatisticsOffset >= 0;
}
