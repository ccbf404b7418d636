using System.Collections.Immutable;

namespace FedActors.Core.Safetensors;

/// <summary>
/// Presents a vector as a virtual safetensors file. Any byte range is generated from the values on demand, so an upload can
/// resume at any byte without a second copy of the model.
/// </summary>
internal sealed class SafetensorsImage
{
    // Two-byte floating-point values are converted in a 16 KiB stack buffer.
    private const int ConversionValues = 1 << 13;

    private readonly byte[] _head;
    private readonly ImmutableArray<Place> _places;
    private readonly int _dimension;

    /// <summary>Creates the virtual file for vectors of the given shape.</summary>
    /// <param name="values">The floating-point type in which values are written, rounded to nearest.</param>
    /// <param name="numbers">
    /// The number of trailing tensors that hold strategy scalars, which are always written as float32.
    /// </param>
    public SafetensorsImage(ModelShape shape, ValueCode values, int numbers = 0)
        : this(shape, values.Dtype(), numbers)
    {
    }

    private SafetensorsImage(ModelShape shape, SafetensorsDtype dtype, int numbers)
    {
        Invariant.Require(BitConverter.IsLittleEndian);
        _dimension = shape.Dimension;
        SafetensorsTensor[] tensors = [.. shape.Tensors.Select((tensor, index) =>
            SafetensorsWriter.Describe(tensor, index < shape.Tensors.Count - numbers ? dtype : SafetensorsDtype.F32))];
        // An update's digest covers its float32 values in the model's order. In that order, they can be hashed on arrival.
        bool keepsOrder = dtype == SafetensorsDtype.F32;
        _head = SafetensorsWriter.Head(tensors, metadata: null, keepsOrder);
        Dictionary<string, TensorShape> shapes = shape.Tensors.ToDictionary(tensor => tensor.Name, StringComparer.Ordinal);
        var places = ImmutableArray.CreateBuilder<Place>(tensors.Length);
        long begin = _head.Length;
        foreach (SafetensorsTensor tensor in keepsOrder ? tensors : SafetensorsHeaderText.InWriterOrder(tensors))
        {
            TensorShape place = shapes[tensor.Name];
            places.Add(new Place(begin, place.Offset, place.Length, tensor.Dtype));
            begin += (long)tensor.ByteLength;
        }

        _places = places.MoveToImmutable();
        Length = begin;
    }

    private SafetensorsImage(SafetensorsTensor only, int places)
    {
        _dimension = places;
        _head = SafetensorsWriter.Head([only], metadata: null);
        _places = [new Place(_head.Length, 0, places, SafetensorsDtype.U32)];
        Length = _head.Length + (long)only.ByteLength;
    }

    public long Length { get; }

    /// <summary>
    /// Returns the virtual file for a masked update: one tensor of ring elements, each stored in the bits of a float.
    /// </summary>
    public static SafetensorsImage OfRing(int elements) => new(ModelShape.Flat(elements, SafetensorsLayout.RingTensor), SafetensorsDtype.U32, numbers: 0);

    /// <summary>
    /// Returns the virtual file for a region's sum: one int64 tensor, with each element stored in the bits of two floats.
    /// </summary>
    /// <param name="places">The length of the sum's <see cref="RegionBody"/>.</param>
    public static SafetensorsImage OfSum(int places) =>
        new(SafetensorsWriter.Describe(ModelShape.Flat(places / RegionBody.PerElement, SafetensorsLayout.SumTensor).Tensors[0], SafetensorsDtype.I64), places);

    public IUpdateFile Of(float[] values) => new VectorFile(this, values);

    /// <summary>Copies a byte range of the file.</summary>
    /// <param name="destination">The buffer, which is filled completely. The range must lie within the file.</param>
    public void CopyTo(ReadOnlySpan<float> values, long position, Span<byte> destination)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(values.Length, _dimension);
        ArgumentOutOfRangeException.ThrowIfNegative(position);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(destination.Length, Length - position);
        if (position < _head.Length)
        {
            int count = (int)Math.Min(destination.Length, _head.Length - position);
            _head.AsSpan((int)position, count).CopyTo(destination);
            position += count;
            destination = destination[count..];
        }

        for (int index = destination.IsEmpty ? 0 : IndexOf(position); !destination.IsEmpty; index++)
        {
            Place place = _places[index];
            long skipped = position - place.Begin;
            int count = (int)Math.Min(destination.Length, ((long)place.Length * place.Dtype.Bits() / 8) - skipped);
            CopyBytes(values.Slice(place.Offset, place.Length), place.Dtype, skipped, destination[..count]);
            position += count;
            destination = destination[count..];
        }
    }

    /// <summary>Copies a byte range of one tensor. The range may start and end in the middle of a value.</summary>
    private static void CopyBytes(ReadOnlySpan<float> tensor, SafetensorsDtype dtype, long skipped, Span<byte> destination)
    {
        int size = dtype.Bits() / 8;
        Span<byte> shorts = stackalloc byte[size == sizeof(float) ? 0 : ConversionValues * size];
        while (!destination.IsEmpty)
        {
            int within = (int)(skipped % size);
            ReadOnlySpan<float> rest = tensor[(int)(skipped / size)..];
            scoped ReadOnlySpan<byte> bytes;
            if (size == sizeof(float))
            {
                // Slice before converting to bytes, because a byte span is limited to 2^31 - 1 elements.
                bytes = MemoryMarshal.AsBytes(rest[..(int)Math.Min(rest.Length, ((long)destination.Length / size) + 2)]);
            }
            else
            {
                ReadOnlySpan<float> piece = rest[..Math.Min(rest.Length, ConversionValues)];
                SafetensorsFloats.Write(piece, dtype, shorts);
                bytes = shorts[..(piece.Length * size)];
            }

            bytes = bytes[within..];
            bytes = bytes[..Math.Min(bytes.Length, destination.Length)];
            bytes.CopyTo(destination);
            skipped += bytes.Length;
            destination = destination[bytes.Length..];
        }
    }

    private int IndexOf(long position)
    {
        int low = 0, high = _places.Length - 1;
        while (low < high)
        {
            int middle = (low + high + 1) / 2;
            (low, high) = _places[middle].Begin <= position ? (middle, high) : (low, middle - 1);
        }

        return low;
    }

    private readonly record struct Place(long Begin, int Offset, int Length, SafetensorsDtype Dtype);

    private sealed class VectorFile(SafetensorsImage image, float[] values) : IUpdateFile
    {
        public long Length => image.Length;

        public void CopyTo(long position, Span<byte> destination) => image.CopyTo(values, position, destination);
    }
}
