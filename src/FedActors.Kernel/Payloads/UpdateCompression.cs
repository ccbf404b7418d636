namespace FedActors.Core.Compression;

/// <summary>What becomes of an update so that it travels in fewer bytes. The parts compose: selection first, then rotation, then the code of each value.</summary>
public sealed record UpdateCompression
{
    /// <summary>The shortest block of values with a scale of its own.</summary>
    public const int BlockMin = 32;

    /// <summary>The longest block of values with a scale of its own: what is decoded at a time.</summary>
    public const int BlockMax = 2048;

    private const int PlaceBits = 32;

    /// <summary>Updates travel as they were trained.</summary>
    public static UpdateCompression None { get; } = new();

    /// <summary>How each value travels.</summary>
    public ValueCode Values { get; init; }

    /// <summary>The share of each vector's values that travels, the greatest in size, in (0, 1]; the others count as zero.</summary>
    public double TopShare { get; init; } = 1;

    /// <summary>Whether blocks are rotated at random before their values become levels, so that no single value spoils its block's scale.</summary>
    public bool Rotation { get; init; }

    /// <summary>Whether a centre adds what an update lost to its next one; values are then rounded to the nearest level and not at random.</summary>
    public bool ErrorFeedback { get; init; }

    /// <summary>How many values share a scale: a power of two from <see cref="BlockMin"/> to <see cref="BlockMax"/>.</summary>
    public int BlockSize { get; init; } = 256;

    /// <summary>Whether all values travel as floating-point numbers: as the model's own tensors, of whichever type.</summary>
    public bool IsPlain => TopShare == 1 && !HasLevels;

    /// <summary>Whether updates travel as they are.</summary>
    public bool IsNone => IsPlain && Values == ValueCode.Float32;

    /// <summary>How updates travel that are not compressed further: as the model's own tensors.</summary>
    public ValueCode PlainValues => IsPlain ? Values : ValueCode.Float32;

    /// <summary>Whether values become levels, with a scale for each block.</summary>
    internal bool HasLevels => Values >= ValueCode.Int8;

    /// <summary>How many bits of a file each value of an update takes, scales aside.</summary>
    public double BitsPerValue => TopShare * (BitsOf(Values) + (TopShare < 1 ? PlaceBits : 0));

    internal static int BitsOf(ValueCode code) => code switch
    {
        ValueCode.Float16 or ValueCode.Bfloat16 => 16,
        ValueCode.Int8 => 8,
        ValueCode.Int4 => 4,
        ValueCode.Sign => 1,
        _ => 32,
    };

    /// <summary>Why this cannot be done, as a sentence; null where it can.</summary>
    public string? Flaw() =>
        !(TopShare is > 0 and <= 1) ? $"a share of {TopShare} of the values is to travel; it must be above 0 and at most 1"
        : BlockSize is < BlockMin or > BlockMax || !int.IsPow2(BlockSize) ? $"{BlockSize} values are to share a scale; a power of two from {BlockMin} to {BlockMax} is wanted"
        : Rotation && !HasLevels ? "a rotation makes levels fit better and changes nothing else; values that travel as floating-point numbers have no use for it"
        : Values == ValueCode.Sign && !Rotation && !ErrorFeedback ? "signs alone do not add up to the mean of the updates; they need a rotation before or error feedback after"
        : BitsPerValue > PlaceBits ? $"a share of {TopShare} of the values takes, with its places, {BitsPerValue:0.#} bits for each value of the update; all of them as they are take 32"
        : null;
}

/// <summary>How each value of an update travels.</summary>
public enum ValueCode
{
    /// <summary>As it was trained: four bytes.</summary>
    Float32,

    /// <summary>Rounded to the nearest IEEE 754 binary16, ties to even: two bytes, eleven significant bits, at most 65504 in size.</summary>
    Float16,

    /// <summary>Rounded to the nearest bfloat16, ties to even: two bytes, eight significant bits, the range of float32.</summary>
    Bfloat16,

    /// <summary>One of 255 multiples of its block's scale: one byte.</summary>
    Int8,

    /// <summary>One of 15 multiples of its block's scale, or after a rotation one of 16 levels made for it: half a byte.</summary>
    Int4,

    /// <summary>Its block's scale or the negative of it: one bit.</summary>
    Sign,
}
