namespace FedActors.Core.Safetensors;

/// <summary>How values that stay floating-point numbers are written.</summary>
internal static class ValueCodes
{
    /// <summary>The type of a file's elements; F32 for values that become levels, which have none of their own.</summary>
    public static SafetensorsDtype Dtype(this ValueCode code) => code switch
    {
        ValueCode.Float16 => SafetensorsDtype.F16,
        ValueCode.Bfloat16 => SafetensorsDtype.BF16,
        _ => SafetensorsDtype.F32,
    };

    /// <summary>How many bytes a value takes that stays a floating-point number.</summary>
    public static int Bytes(this ValueCode code) => code.Dtype().Bits() / 8;

    /// <summary>The greatest relative change that rounding makes to a value.</summary>
    public static double RoundingError(this ValueCode code) => code switch
    {
        ValueCode.Float16 => 1.0 / (1 << 11),
        ValueCode.Bfloat16 => 1.0 / (1 << 8),
        _ => 1.0 / (1 << 24),
    };
}
