using System.Numerics.Tensors;

namespace FedActors.Core.Training;

/// <summary>
/// The compressed difference between two consecutive models. The server quantises its step before applying it, so a node that
/// has the previous model can reconstruct the next one exactly.
/// </summary>
/// <remarks>The rounding is unbiased, so no residual has to be kept.</remarks>
internal static class ModelStep
{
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
    public static CodedUpdate? Round(
        UpdateCompression compression, ModelVector before, ModelVector next, ulong runSeed, RoundNumber round, out double norm,
        IRangeRunner? runner = null)
    {
        runner ??= InlineRangeRunner.Instance;
        UpdateParts parts = SharedLayout.PartsOf(next.Shape, compression);
        ulong seed = new SeededRandom(runSeed, round.Value, -1, RandomPurpose.Transform).NextUInt64();
        CodedUpdate coded = UpdateEncoder.EncodeChange(new CodePlan(compression, parts), before, next, seed, runner);
        IUpdateSource step;
        try
        {
            step = coded.Open();
        }
        catch (SafetensorsException)
        {
            norm = double.NaN;
            return null;
        }

        var squares = new double[((next.Dimension - 1) / UpdateEncoder.PieceValues) + 1];
        runner.Run(squares.Length, piece =>
        {
            int from = piece * UpdateEncoder.PieceValues, to = from + Math.Min(UpdateEncoder.PieceValues, next.Dimension - from);
            Add(step, before, next, from, to);
            Range ofModel = from..Math.Clamp(parts.VectorLength, from, to);
            squares[piece] = Reductions.ChangeSquared(before.Values[ofModel], next.Values[ofModel]);
        });
        norm = Math.Sqrt(squares.Sum());
        return coded;
    }

    /// <summary>Returns the formats that a step or an automatically compressed update of this model can have.</summary>
    public static CodePlan[] PlansFor(ModelShape shape) => PlansFor(shape, [Int4, Int8]);

    /// <summary>Returns each format with and without exact buffers.</summary>
    public static CodePlan[] PlansFor(ModelShape shape, UpdateCompression[] formats) =>
    [
        .. from isExact in shape.Buffers.Count > 0 ? [true, false] : (bool[])[false]
           from usual in formats
           let compression = usual with { ExactBuffers = isExact }
           select new CodePlan(compression, SharedLayout.PartsOf(shape, compression)),
    ];

    /// <summary>Writes a range of the next model.</summary>
    public static void Add(IUpdateSource step, ModelVector before, ModelVector next, int from, int to)
    {
        Span<float> values = next.Values[from..to];
        step.Read(from, values);
        TensorPrimitives.Add(before.Values[from..to], values, values);
        foreach (TensorShape buffer in before.Shape.Buffers)
        {
            Range own = Math.Clamp(buffer.Offset, from, to)..Math.Clamp(buffer.Offset + buffer.Length, from, to);
            BufferStep.KeepValid(buffer, before.Values[own], next.Values[own]);
        }

        MappedVector.Evict(before.Values[from..to]);
        GC.KeepAlive(before);
    }
}
