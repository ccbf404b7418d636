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
        UpdateParts parts = SharedLayout.PartsOf(next.Shape);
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

    /// <summary>Reconstructs the next model from the previous model and a file with the compressed difference.</summary>
    /// <returns>
    /// The next model, or null if the file is not a valid difference for this model shape. The caller must verify the result's
    /// digest.
    /// </returns>
    public static ModelVector? Take(byte[] file, ModelVector before)
    {
        foreach (UpdateCompression compression in (UpdateCompression[])[Int8, Int4])
        {
            if (Open(file, new CodePlan(compression, SharedLayout.PartsOf(before.Shape))) is { } step)
            {
                var next = new ModelVector(before.Shape, GC.AllocateUninitializedArray<float>(before.Dimension));
                Add(step, before, next);
                return next;
            }
        }

        return null;
    }

    private static IUpdateSource? Open(byte[] file, CodePlan plan)
    {
        try
        {
            int head = UpdateLayout.HeadLength(file.AsSpan(0, Math.Min(file.Length, sizeof(ulong))), file.Length);
            return CodedLayout.Read(file.AsSpan(0, head), file.Length, plan).Open((position, destination) => file.AsSpan((int)position, destination.Length).CopyTo(destination));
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
