using System.Buffers.Binary;

namespace FedActors.Learning.Models;

/// <summary>An integer or boolean tensor that rounds exchange as a float32 buffer, and that files hold in its own type.</summary>
/// <param name="Type">The name of the element type in safetensors files, such as I64 or BOOL.</param>
/// <param name="KeepsFractions">
/// Whether a mean of different values stays in float32, as Flower and NVFlare leave it. Otherwise it is rounded.
/// </param>
internal sealed record IntegerTensor(string Type, bool KeepsFractions = false)
{
    /// <summary>Float32 holds every integer up to this magnitude.</summary>
    public const float ExactMax = 1 << 24;

    // The mean of equal integers has only rounding errors. adapters/_tensors.py has the same tolerance.
    private const float Tolerance = 1e-3f;

    public static bool IsInteger(string? type) =>
        type is "BOOL" or "U8" or "I8" or "U16" or "I16" or "U32" or "I32" or "U64" or "I64";

    /// <summary>Returns the values of a tensor of integers, booleans or float32.</summary>
    public static float[] Read(StoredTensor tensor)
    {
        using var content = new MemoryStream();
        tensor.Write(content.Write);
        return [.. content.ToArray().Chunk(tensor.Form.Dtype.Bits() / 8).Select(bytes => ReadValue(bytes, tensor.Form.Dtype))];
    }

    /// <summary>Whether a file would hold a rounded mean, which need not be any site's value.</summary>
    public bool IsDisputed(StoredTensor exchanged) => !KeepsFractions && !AreWhole(Read(exchanged));

    /// <summary>Converts the exchanged values to what a model file holds.</summary>
    public StoredTensor Convert(StoredTensor exchanged)
    {
        float[] values = Read(exchanged);
        if (KeepsFractions && !AreWhole(values))
        {
            return exchanged;
        }

        SafetensorsDtype dtype = SafetensorsDtypes.Find(Type)!.Value;
        int size = dtype.Bits() / 8;
        var content = new byte[values.Length * size];
        Span<byte> wide = stackalloc byte[sizeof(long)];
        foreach ((int index, float value) in values.Index())
        {
            long whole = (long)MathF.Round(value);
            BinaryPrimitives.WriteInt64LittleEndian(wide, dtype == SafetensorsDtype.Bool ? Math.Abs(Math.Sign(whole)) : whole);
            wide[..size].CopyTo(content.AsSpan(index * size));
        }

        return new StoredTensor(exchanged.Form with { Dtype = dtype, ByteLength = (ulong)content.Length }, sink => sink(content));
    }

    private static bool AreWhole(float[] values) => values.All(value => Math.Abs(value - MathF.Round(value)) <= Tolerance);

    private static float ReadValue(byte[] bytes, SafetensorsDtype dtype) => dtype switch
    {
        SafetensorsDtype.Bool or SafetensorsDtype.U8 => bytes[0],
        SafetensorsDtype.I8 => (sbyte)bytes[0],
        SafetensorsDtype.U16 => BinaryPrimitives.ReadUInt16LittleEndian(bytes),
        SafetensorsDtype.I16 => BinaryPrimitives.ReadInt16LittleEndian(bytes),
        SafetensorsDtype.U32 => BinaryPrimitives.ReadUInt32LittleEndian(bytes),
        SafetensorsDtype.I32 => BinaryPrimitives.ReadInt32LittleEndian(bytes),
        SafetensorsDtype.U64 => BinaryPrimitives.ReadUInt64LittleEndian(bytes),
        SafetensorsDtype.I64 => BinaryPrimitives.ReadInt64LittleEndian(bytes),
        SafetensorsDtype.F32 => BinaryPrimitives.ReadSingleLittleEndian(bytes),
        _ => throw new ArgumentOutOfRangeException(nameof(dtype), dtype, "The type is neither an integer nor float32."),
    };
}
