using System.Numerics.Tensors;

namespace FedActors.Core.Training;

/// <summary>
/// The step from one model to the next in a short file: the server rounds its step before it takes it, so that whoever has the
/// model before gets the next one from the file, to the bit.
/// </summary>
/// <remarks>Rounding is right on average, so that nothing need be remembered of what a step has lost.</remarks>
internal static class ModelStep
{
    // What is added at a time.
    private const int PieceValues = 1 << 14;

    /// <summary>A byte for each parameter.</summary>
    public static UpdateCompression Int8 { get; } = new() { Values = ValueCode.Int8 };

    /// <summary>Half a byte for each parameter.</summary>
    public static UpdateCompression Int4 { get; } = new() { Values = ValueCode.Int4, Rotation = true };

    /// <summary>Rounds the step of a round.</summary>
    /// <param name="compression"><see cref="Int8"/> or <see cref="Int4"/>.</param>
    /// <param name="next">What it would end with; becomes what <paramref name="before"/> and the step make.</param>
    /// <param name="norm">Euclidean norm of how far the model moves by the rounded step.</param>
    /// <returns>The step; null where a value is not finite, and nothing was changed.</returns>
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

    /// <summary>The next model, from the one before and the file of a step.</summary>
    /// <returns>
    /// Null where the file is no step of such a model. Whether it is the right one, the next model's digest says.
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
