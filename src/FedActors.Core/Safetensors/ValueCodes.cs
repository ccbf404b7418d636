namespace FedActors.Core.Safetensors;

/// <summary>The file types of the floating-point value encodings.</summary>
internal static class ValueCodes
{
    /// <summary>Returns the element type in a file; F32 for quantised encodings, which have no type of their own.</summary>
    public static SafetensorsDtype Dtype(this ValueCode code) => code switch
    {
        ValueCode.Float16 => SafetensorsDtype.F16,
        ValueCode.Bfloat16 => SafetensorsDtype.BF16,
        _ => SafetensorsDtype.F32,
    };

    /// <summary>Returns the size in bytes of one floating-point value.</summary>
    public static int Bytes(this ValueCode code) => code.Dtype().Bits() / 8;

    /// <summary>Returns the maximum relative rounding error of a value.</summary>
    public static double RoundingError(this ValueCode code) => code switch
    {
        ValueCode.Float16 => 1.0 / (1 << 11),
        ValueCode.Bfloat16 => 1.0 / (1 << 8),
        _ => 1.0 / (1 << 24),
    };
}
