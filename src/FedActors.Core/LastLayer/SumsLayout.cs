using System.Numerics.Tensors;

namespace FedActors.Core.LastLayer;

/// <summary>
/// Places <see cref="ClassMoments"/> in the trained tensors of a vector of the model's shape, so that they are masked, sent and
/// stored like an update. If the products of all the layer's inputs do not fit, neighbouring inputs are averaged.
/// </summary>
internal sealed class SumsLayout
{
    /// <summary>The bounds on a scaled feature, and therefore on a value of the update.</summary>
    public const double FeatureMax = 31, ValueMax = 1024;

    // The work of a site and of the seed node grows with the square and the cube of the width.
    private const int WidthMax = 1024;

    private readonly TensorShape[] _tensors;

    public SumsLayout(ModelShape shape, LinearLayer layer)
    {
        (Layer, _tensors) = (layer, [.. shape.Tensors.Where(tensor => !tensor.IsBuffer)]);
        long room = _tensors.Sum(tensor => (long)tensor.Length);
        Width = Enumerable.Range(1, Math.Min(WidthMax, layer.Inputs))
            .LastOrDefault(width => ClassMoments.CountValues(layer.Outputs, width) <= room);
    }

    public LinearLayer Layer { get; }

    /// <summary>The number of features; 0 if the model is too small to carry any.</summary>
    public int Width { get; }

    /// <summary>Returns null if the model has no such layer.</summary>
    public static SumsLayout? Find(ModelShape shape, ClassSumsTask task) =>
        LinearLayer.ListIn(shape).Where(layer => layer.Weights.Name == task.Layer)
            .Select(layer => new SumsLayout(shape, layer)).FirstOrDefault(layout => layout.Width > 0);

    public ClassMoments CreateMoments() => new(Layer.Outputs, Width);

    /// <summary>Returns one row's features.</summary>
    public double[] Reduce(ReadOnlySpan<float> inputs, double scale)
    {
        var features = new double[Width];
        for (int feature = 0; feature < Width; feature++)
        {
            ReadOnlySpan<float> own = inputs[FindInputs(feature)];
            features[feature] = Math.Clamp(scale * TensorPrimitives.Sum(own) / own.Length, -FeatureMax, FeatureMax);
        }

        return features;
    }

    /// <summary>Writes the weights of the layer's inputs that have the same effect as some weights of the features.</summary>
    public void Spread(ReadOnlySpan<double> weights, Span<float> ofInputs)
    {
        for (int feature = 0; feature < Width; feature++)
        {
            Span<float> own = ofInputs[FindInputs(feature)];
            own.Fill((float)(weights[feature] / own.Length));
        }
    }

    /// <param name="divisor">A site divides by its rows, because its update is multiplied by its weight.</param>
    public void Write(ClassMoments moments, double divisor, Span<float> vector)
    {
        vector.Clear();
        foreach ((int offset, int start, int length) in ListPieces())
        {
            for (int i = 0; i < length; i++)
            {
                vector[offset + i] = (float)(moments.Values[start + i] / divisor);
            }
        }
    }

    public ClassMoments Read(IClosedSum sum)
    {
        ClassMoments moments = CreateMoments();
        foreach ((int offset, int start, int length) in ListPieces())
        {
            sum.MeanInto(moments.Values.AsSpan(start, length), offset, divisor: 1);
        }

        return moments;
    }

    public ClassMoments Read(ReadOnlySpan<float> vector)
    {
        ClassMoments moments = CreateMoments();
        foreach ((int offset, int start, int length) in ListPieces())
        {
            TensorPrimitives.ConvertTruncating(vector.Slice(offset, length), moments.Values.AsSpan(start, length));
        }

        return moments;
    }

    private Range FindInputs(int feature) =>
        (int)((long)feature * Layer.Inputs / Width)..(int)((feature + 1L) * Layer.Inputs / Width);

    /// <summary>Returns each piece's place in the vector, and its place among the moments' values.</summary>
    private IEnumerable<(int Offset, int Start, int Length)> ListPieces()
    {
        int start = 0, total = (int)ClassMoments.CountValues(Layer.Outputs, Width);
        foreach (TensorShape tensor in _tensors.TakeWhile(_ => start < total))
        {
            int length = Math.Min(tensor.Length, total - start);
            yield return (tensor.Offset, start, length);
            start += length;
        }
    }
}
