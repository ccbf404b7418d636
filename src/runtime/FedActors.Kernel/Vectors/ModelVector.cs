namespace FedActors.Core.Vectors;

/// <summary>A model's parameters: one flat float32 vector, and the layout of the named tensors within it.</summary>
internal sealed class ModelVector
{
    private readonly Memory<float> _values;

    public ModelVector(ModelShape shape)
        : this(shape, LargeVectors.Allocate<float>(shape.Dimension))
    {
    }

    /// <summary>Wraps the array without copying it. The caller must not use the array afterwards.</summary>
    public ModelVector(ModelShape shape, float[] values)
    {
        if (values.Length != shape.Dimension)
        {
            throw new ArgumentException($"The shape has {shape.Dimension} elements; the vector has {values.Length}.", nameof(values));
        }

        Shape = shape;
        _values = values;
    }

    internal ModelVector(ModelShape shape, MappedVector values) => (Shape, _values) = (shape, values.Memory);

    /// <summary>The layout of the named tensors within the flat vector.</summary>
    public ModelShape Shape { get; }

    public int Dimension => _values.Length;

    /// <summary>All elements. Only the vector's owner may modify them.</summary>
    public Span<float> Values => _values.Span;

    /// <summary>All elements as a memory region, which unlike a span can be passed to other threads.</summary>
    public Memory<float> Memory => _values;

    public Span<float> this[TensorShape tensor] => Values.Slice(tensor.Offset, tensor.Length);

    public ModelVector Copy()
    {
        var copy = new ModelVector(Shape, LargeVectors.AllocateUninitialized(Dimension));
        _values.CopyTo(copy._values);
        GC.KeepAlive(this);
        return copy;
    }

    /// <summary>
    /// Returns the underlying array, without copying if possible. The caller must not use this vector afterwards.
    /// </summary>
    internal float[] TakeValues() => MemoryMarshal.TryGetArray<float>(_values, out var array) ? array.Array! : _values.ToArray();
}
