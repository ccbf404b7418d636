using System.Numerics;
using System.Text.Json.Serialization;

namespace FedActors.Core.Compression;

/// <summary>
/// The names and lengths of the tensors in a compressed update's file. The run's settings and the model determine them, so a
/// file of the wrong length can be refused without being read.
/// </summary>
internal sealed class CodePlan
{
    /// <summary>
    /// The name of the tensor that holds the indices of the selected values (I32, ascending). Present only in sparse updates.
    /// </summary>
    public const string IndicesTensor = "indices";

    /// <summary>
    /// The name of the tensor that holds the values as floating-point numbers. Present only in unquantised updates.
    /// </summary>
    public const string ValuesTensor = "values";

    /// <summary>The name of the tensor that holds the quantised values: I8, or U8 with several values per byte.</summary>
    public const string CodesTensor = "codes";

    /// <summary>The name of the tensor that holds the scale of each block (F32).</summary>
    public const string ScalesTensor = "scales";

    /// <summary>
    /// The name of the tensor that holds the random seed for the rotation's signs: two I32 values, the lower half first.
    /// </summary>
    public const string SeedTensor = "seed";

    /// <summary>The name of the tensor that holds the strategy's scalars (uncompressed F32).</summary>
    public const string NumbersTensor = "numbers";

    /// <summary>The name of the tensor that holds the values of <see cref="UpdateParts.Exact"/> (F32).</summary>
    internal const string BuffersTensor = "buffers";

    /// <summary>Creates the plan for updates with the given compression and layout.</summary>
    /// <param name="compression">Valid options that enable some form of compression.</param>
    public CodePlan(UpdateCompression compression, UpdateParts parts)
    {
        if (compression.IsPlain || compression.Flaw() is not null)
        {
            throw new ArgumentException(compression.Flaw() ?? "uncompressed updates are sent as the model's own tensors and "
                + "need no compression plan.", nameof(compression));
        }

        (Compression, Parts) = (compression, parts);
        KeptPerVector = compression.TopShare == 1 ? parts.VectorLength : Math.Max(1, (int)Math.Ceiling(compression.TopShare * parts.VectorLength));
        Kept = checked(parts.Vectors * KeptPerVector);
        BlockCount = compression.HasLevels ? (int)(((long)Kept + compression.BlockSize - 1) / compression.BlockSize) : 0;
        Tensors = [.. Describe()];
    }

    public UpdateCompression Compression { get; }

    public UpdateParts Parts { get; }

    public int Kept { get; }

    public long Bytes => Tensors.Sum(tensor => (long)tensor.ByteLength);

    internal int KeptPerVector { get; }

    internal int BlockCount { get; }

    internal IReadOnlyList<SafetensorsTensor> Tensors { get; }

    /// <summary>Whether indices are sent with the values.</summary>
    internal bool IsSparse => Compression.TopShare < 1;

    /// <summary>
    /// Returns the number of quantised values in a block. The last block is padded, because codes come in groups of 32 and a
    /// rotation needs a length that is a power of two.
    /// </summary>
    internal int LevelsOf(int block)
    {
        int values = ValuesOf(block);
        return values == Compression.BlockSize ? values
            : Compression.Rotation ? Math.Max(UpdateCompression.BlockMin, (int)BitOperations.RoundUpToPowerOf2((uint)values))
            : (values + UpdateCompression.BlockMin - 1) / UpdateCompression.BlockMin * UpdateCompression.BlockMin;
    }

    internal int ValuesOf(int block) => Math.Min(Compression.BlockSize, Kept - (block * Compression.BlockSize));

    private IEnumerable<SafetensorsTensor> Describe()
    {
        if (IsSparse)
        {
            yield return Tensor(IndicesTensor, SafetensorsDtype.I32, Kept);
        }

        if (Compression.HasLevels)
        {
            long levels = ((BlockCount - 1L) * Compression.BlockSize) + LevelsOf(BlockCount - 1);
            yield return Tensor(CodesTensor, Compression.Values == ValueCode.Int8 ? SafetensorsDtype.I8 : SafetensorsDtype.U8, levels * LevelCode.Of(Compression).Bits / 8);
            yield return Tensor(ScalesTensor, SafetensorsDtype.F32, BlockCount);
        }
        else
        {
            yield return Tensor(ValuesTensor, Compression.Values.Dtype(), Kept);
        }

        if (Compression.Rotation)
        {
            yield return Tensor(SeedTensor, SafetensorsDtype.I32, 2);
        }

        if (Parts.Exact is { } ranges)
        {
            yield return Tensor(BuffersTensor, SafetensorsDtype.F32, ranges.Sum(range => range.Length));
        }

        if (Parts.Numbers > 0)
        {
            yield return Tensor(NumbersTensor, SafetensorsDtype.F32, Parts.Numbers);
        }
    }

    private static SafetensorsTensor Tensor(string name, SafetensorsDtype dtype, long length) =>
        new(name, dtype, [(ulong)length], (ulong)length * (ulong)dtype.Bits() / 8);
}

/// <summary>
/// The layout of an update: the changes to several vectors of equal length (the model first), followed by scalar values.
/// </summary>
/// <param name="Numbers">The number of trailing scalars, which are never compressed.</param>
internal readonly record struct UpdateParts(int Vectors, int VectorLength, int Numbers)
{
    /// <summary>The ranges that are not compressed; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ValueRange>? Exact { get; init; }

    /// <summary>The total number of values in the vectors. These are the values that are compressed.</summary>
    public int Values => checked(Vectors * VectorLength);

    public int Length => checked(Values + Numbers);

    public static UpdateParts Model(int length) => new(1, length, 0);
}

/// <summary>Consecutive values of an update.</summary>
internal readonly record struct ValueRange(int Offset, int Length);
