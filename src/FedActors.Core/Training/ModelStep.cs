using System.Numerics.Tensors;

namespace FedActors.Core.Training;

/// <summary>
/// The compressed difference between two consecutive models. The server quantises its step before applying it, so a node that
/// has the previous model can reconstruct the next one exactly.
/// </summary>
/// <remarks>The rounding is unbiased, so no residual has to be kept.</remarks>
internal static class ModelStep
{
    // The number of values added per chunk.
    private const int PieceValues = 1 << 14;

    /// <summary>Quantisation to 8 bits per parameter.</summary>
    public static UpdateCompression Int8 { get; } = new() { Values = ValueCode.Int8 };

    /// <summary>Quantisation to 4 bits per parameter.</summary>
    public static UpdateCompression Int4 { get; } = new() { Values = ValueCode.Int4, Rotation = true };

    /// <summary>Quantises the change that a round makes to the model.</summary>
    /// <param name="compression"><see cref="Int8"/> or <see cref="Int4"/>.</param>
    /// <param name="next">
    /// On entry, the unrounded next model. On return, <paramref name="before"/> plus the quantised step.
    /// </param>
    /// <param name="norm">The Euclidean norm of the model's change after quantisation.</param>
    /// <returns>The step, or null if a value is not finite, in which case nothing is changed.</returns>
    public static CodedUpdate? Round(UpdateCompression compression, ModelVector before, ModelVector next, ulong runSeed, RoundNumber round, out double norm)
    {
        float[] step = LargeVectors.AllocateUninitialized(next.Dimension);
        TensorPrimitives.Subtract(next.Values, before.Values, step);
        UpdateParts parts = SharedLayout.PartsOf(next.Shape, compression);
        CodedUpdate coded = UpdateEncoder.Encode(new CodePlan(compression, parts), step, new SeededRandom(runSeed, round.Value, -1, RandomPurpose.Transform).NextUInt64());
        try
        {
            Add(coded.Open(), before, next);
        }
        catch (SafetensorsException)
        {
            norm = double.NaN;
            return null;
        }

        norm = Math.Sqrt(Reductions.ChangeSquared(before.Values[..parts.VectorLength], next.Values[..parts.VectorLength]));
        return coded;
    }

    /// <summary>Returns the formats that a step or an automatically compressed update of this model can have.</summary>
    public static CodePlan[] PlansFor(ModelShape shape) =>
    [
        .. from isExact in shape.Buffers.Count > 0 ? [true, false] : (bool[])[false]
           from usual in (UpdateCompression[])[Int4, Int8]
           let compression = usual with { ExactBuffers = isExact }
           select new CodePlan(compression, SharedLayout.PartsOf(shape, compression)),
    ];

    /// <summary>Reconstructs a later model from an earlier one and the files of the steps between them.</summary>
    /// <returns>The model, or null if a file is not a step of this model. The caller must verify the result's digest.</returns>
    public static ModelVector? Take(byte[] files, ModelVector before)
    {
        CodePlan[] plans = PlansFor(before.Shape);
        ModelVector? next = null;
        for (ReadOnlyMemory<byte> rest = files; !rest.IsEmpty; before = next)
        {
            if (plans.Select(plan => Open(rest, plan)).FirstOrDefault(found => found is not null) is not var (step, length))
            {
                return null;
            }

            next = new ModelVector(before.Shape, GC.AllocateUninitializedArray<float>(before.Dimension));
            Add(step, before, next);
            rest = rest[length..];
        }

        return next;
    }

    private static (IUpdateSource Step, int Length)? Open(ReadOnlyMemory<byte> files, CodePlan plan)
    {
        try
        {
            int head = UpdateLayout.HeadLength(files.Span[..Math.Min(files.Length, sizeof(ulong))], files.Length);
            int length = (int)Math.Min(files.Length, head + plan.Bytes);
            CodedLayout layout = CodedLayout.Read(files.Span[..head], length, plan);
            return (layout.Open((at, destination) => files.Span.Slice((int)at, destination.Length).CopyTo(destination)), length);
        }
        catch (SafetensorsException)
        {
            return null;
        }
    }

    private static void Add(IUpdateSource step, ModelVector before, ModelVector next)
    {
        Span<float> piece = new float[Math.Min(PieceValues, next.Dimension)];
        for (int at = 0; at < next.Dimension; at += PieceValues)
        {
            Span<float> values = piece[..Math.Min(PieceValues, next.Dimension - at)];
            step.Read(at, values);
            TensorPrimitives.Add(before.Values.Slice(at, values.Length), values, next.Values[at..]);
            MappedVector.Evict(before.Values.Slice(at, values.Length));
        }

        foreach (TensorShape buffer in before.Shape.Buffers)
        {
            BufferStep.KeepValid(buffer, before[buffer], next[buffer]);
        }

        GC.KeepAlive(before);
    }
}
