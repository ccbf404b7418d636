namespace FedActors.Core.Safetensors;

/// <summary>Maps the floating-point value encodings to safetensors element types.</summary>
internal static class ValueCodes
{
    /// <summary>
    /// Returns the safetensors element type of an encoding; F32 for quantised encodings, which have no corresponding type.
    /// </summary>
    public static SafetensorsDtype Dtype(this ValueCode code) => code switch
    {
        ValueCode.Float16 => SafetensorsDtype.F16,
        ValueCode.Bfloat16 => SafetensorsDtype.BF16,
        _ => SafetensorsDtype.F32,
    };

    /// <summary>Returns the maximum relative rounding error of a value.</summary>
    public static double RoundingError(this ValueCode code) => code switch
    {
        ValueCode.Float16 => 1.0 / (1 << 11),
        ValueCode.Bfloat16 => 1.0 / (1 << 8),
        _ => 1.0 / (1 << 24),
    };
}
