namespace FedActors.Core.Compression;

/// <summary>
/// The compression of updates. The stages are applied in this order: top-k selection, rotation, and quantisation of each value.
/// </summary>
public sealed record UpdateCompression
{
    /// <summary>The minimum size of a block of values that share a scale.</summary>
    public const int BlockMin = 32;

    /// <summary>The maximum size of a block of values that share a scale. A block is decoded as a unit.</summary>
    public const int BlockMax = 2048;

    private const int PlaceBits = 32;

    /// <summary>No compression.</summary>
    public static UpdateCompression None { get; } = new();

    /// <summary>The encoding of each value.</summary>
    public ValueCode Values { get; init; }

    /// <summary>
    /// The fraction of each vector's values to send, in (0, 1]. The values with the largest magnitudes are kept, and the others
    /// are treated as zero.
    /// </summary>
    public double TopShare { get; init; } = 1;

    /// <summary>
    /// Whether blocks are randomly rotated before quantisation, so that a single outlier does not dominate its block's scale.
    /// </summary>
    public bool Rotation { get; init; }

    /// <summary>
    /// Whether to use error feedback: a site adds the compression error of one update to its next update. Values are then
    /// rounded to the nearest level instead of stochastically.
    /// </summary>
    public bool ErrorFeedback { get; init; }

    /// <summary>
    /// The number of values that share a scale: a power of two from <see cref="BlockMin"/> to <see cref="BlockMax"/>.
    /// </summary>
    public int BlockSize { get; init; } = 256;

    /// <summary>Whether buffers travel as float32 beside the quantised values, because their scale is unrelated.</summary>
    [System.ComponentModel.DefaultValue(false)]
    public bool ExactBuffers { get; init; }

    /// <summary>
    /// Whether updates keep the model's tensor layout, that is, every value is sent as a floating-point number (of any width).
    /// </summary>
    public bool IsPlain => TopShare == 1 && !HasLevels;

    /// <summary>Whether updates are sent uncompressed.</summary>
    public bool IsNone => IsPlain && Values == ValueCode.Float32;

    /// <summary>
    /// The encoding of values in an update that keeps the model's tensor layout; float32 if the update is sparse or quantised.
    /// </summary>
    public ValueCode PlainValues => IsPlain ? Values : ValueCode.Float32;

    /// <summary>Whether values are quantised to levels, with one scale per block.</summary>
    internal bool HasLevels => Values >= ValueCode.Int8;

    /// <summary>The average number of bits sent per value of the update, excluding the scales.</summary>
    public double BitsPerValue => TopShare * (BitsOf(Values) + (TopShare < 1 ? PlaceBits : 0));

    internal static int BitsOf(ValueCode code) => code switch
    {
        ValueCode.Float16 or ValueCode.Bfloat16 => 16,
        ValueCode.Int8 => 8,
        ValueCode.Int4 => 4,
        ValueCode.Sign => 1,
        _ => 32,
    };

    /// <summary>Returns a validation error, or null if the options are valid.</summary>
    public string? Flaw() =>
        !(TopShare is > 0 and <= 1) ? $"the fraction of values to send is {TopShare}; it must be above 0 and at most 1"
        : BlockSize is < BlockMin or > BlockMax || !int.IsPow2(BlockSize) ? $"the block size is {BlockSize}; it must be a power "
            + $"of two from {BlockMin} to {BlockMax}"
        : Rotation && !HasLevels ? "rotation is useful only with quantisation; it has no effect on values that are sent as "
            + "floating-point numbers"
        : Values == ValueCode.Sign && !Rotation && !ErrorFeedback ? "sending only signs biases the mean of the updates; enable "
            + "rotation or error feedback"
        : BitsPerValue > PlaceBits ? $"sending a fraction of {TopShare} of the values with their indices takes "
            + $"{BitsPerValue:0.#} bits per value of the update, which is more than the 32 bits of an uncompressed update"
        : null;
}

/// <summary>The wire encoding of an update's values.</summary>
public enum ValueCode
{
    /// <summary>Unchanged float32 values, at four bytes each.</summary>
    Float32,

    /// <summary>
    /// Rounded to the nearest IEEE 754 binary16, ties to even: two bytes, eleven significant bits, magnitude at most 65504.
    /// </summary>
    Float16,

    /// <summary>Rounded to the nearest bfloat16, ties to even: two bytes, eight significant bits, the range of float32.</summary>
    Bfloat16,

    /// <summary>Quantised to one of 255 multiples of the block's scale, at one byte per value.</summary>
    Int8,

    /// <summary>
    /// Quantised to one of 15 multiples of the block's scale, or to one of 16 optimised levels after a rotation, at four bits
    /// per value.
    /// </summary>
    Int4,

    /// <summary>Quantised to plus or minus the block's scale, at one bit per value.</summary>
    Sign,
}
