namespace FedActors.Core.Strategies;

/// <summary>
/// The vector that goes to the centres, and back as an update: the model, then the vectors and numbers that a strategy shares. Its tensors say
/// by their names which they are, so that whoever opens a file can tell the model from the rest.
/// </summary>
internal static class SharedLayout
{
    /// <summary>How the names of tensors begin that are not the model's.</summary>
    public const string Prefix = "strategy.";

    /// <summary>The tensors of the whole vector.</summary>
    public static ModelShape Of(ModelShape model, Strategy strategy) => Of(model, strategy.SharedVectors, strategy.SharedNumbers);

    /// <summary>The same by the names of what the strategy shares.</summary>
    public static ModelShape Of(ModelShape model, IReadOnlyList<string> vectors, IReadOnlyList<string> numbers) =>
        vectors.Count + numbers.Count == 0 ? model : ModelShape.Of(
        [
            .. model.Tensors.Select(tensor => (tensor.Name, tensor.Dimensions.ToArray())),
            .. vectors.SelectMany(vector => model.Tensors.Select(tensor => ($"{Prefix}{vector}.{tensor.Name}", tensor.Dimensions.ToArray()))),
            .. numbers.Select(number => ($"{Prefix}{number}", new[] { 1 })),
        ]).WithBuffers(model.Buffers.Select(buffer => buffer.Name).ToHashSet().Contains);

    /// <summary>Why the strategy's vectors do not fit one vector, as a sentence without its end; null if they do.</summary>
    public static string? SizeFlaw(ModelShape model, Strategy strategy)
    {
        int vectors = Math.Max(1 + strategy.SharedVectors.Count, strategy.ServerVectors.Count);
        int most = (ModelShape.DimensionMax - strategy.SharedNumbers.Count) / vectors;
        return model.Dimension <= most ? null : $"the model has {model.Dimension} values, and the limit for this strategy is {most}";
    }

    /// <summary>The model with room behind it for what else travels, which begins as zeros.</summary>
    public static ModelVector Extended(ModelVector model, Strategy strategy)
    {
        ModelShape shape = Of(model.Shape, strategy);
        if (shape.Dimension == model.Dimension)
        {
            return model;
        }

        var whole = new ModelVector(shape);
        model.Values.CopyTo(whole.Values);
        return whole;
    }

    public static ModelShape ModelOf(ModelShape whole)
    {
        TensorShape[] own = [.. whole.Tensors.TakeWhile(tensor => !tensor.Name.StartsWith(Prefix, StringComparison.Ordinal))];
        return own.Length == whole.Tensors.Count ? whole : ModelShape.Pack(own);
    }

    /// <summary>What an update of that shape consists of; the names of its tensors say it.</summary>
    public static UpdateParts PartsOf(ModelShape whole)
    {
        int model = ModelOf(whole).Dimension;
        int numbers = whole.Tensors.Count(tensor => tensor.Name.StartsWith(Prefix, StringComparison.Ordinal) && !tensor.Name[Prefix.Length..].Contains('.', StringComparison.Ordinal));
        return new UpdateParts((whole.Dimension - numbers) / model, model, numbers);
    }

    /// <summary>The tensors of the server's own vectors, or null where the strategy has none.</summary>
    public static ModelShape? ServerOf(int modelLength, Strategy strategy) => strategy.ServerVectors.Count == 0
        ? null
        : ModelShape.Of([.. strategy.ServerVectors.Select(vector => ($"{Prefix}{vector.Name}", new[] { modelLength }))]);

    /// <summary>The server's own vectors before the first round, or null where the strategy has none.</summary>
    public static ModelVector? InitialServer(int modelLength, Strategy strategy)
    {
        if (ServerOf(modelLength, strategy) is not { } shape)
        {
            return null;
        }

        var vectors = new ModelVector(shape);
        foreach ((int index, (_, float initial)) in strategy.ServerVectors.Index())
        {
            vectors[shape.Tensors[index]].Fill(initial);
        }

        return vectors;
    }

    public static int ModelLength(int whole, Strategy strategy) =>
        (whole - strategy.SharedNumbers.Count) / (1 + strategy.SharedVectors.Count);
}

/// <summary>A stretch of the model, or of a vector that travels with it, on its way into the next round.</summary>
public readonly ref struct ServerSlice
{
    /// <summary>Which vector: 0 is the model, 1 and on are <see cref="Strategy.SharedVectors"/>.</summary>
    public int Vector { get; init; }

    /// <summary>The values the round started from, float32[n].</summary>
    public required ReadOnlySpan<float> Current { get; init; }

    /// <summary>What the updates make together, mostly their mean, float64[n].</summary>
    public required ReadOnlySpan<double> Aggregate { get; init; }

    /// <summary>float32[n], receives the next values; may be <see cref="Current"/> itself.</summary>
    public required Span<float> Next { get; init; }

    /// <summary>What the updates make of each of <see cref="Strategy.SharedNumbers"/>.</summary>
    public ReadOnlySpan<double> Numbers { get; init; }

    /// <summary>The round.</summary>
    public ServerRound Round { get; init; }

    /// <summary>The whole of the server's own vectors, one after the other; they are changed in place.</summary>
    internal Span<float> Own { get; init; }

    /// <summary>Index of the stretch's first element in its vector, and the vectors' length.</summary>
    internal (int Offset, int Length) Place { get; init; }

    /// <summary>The same stretch of one of <see cref="Strategy.ServerVectors"/>, float32[n], to be changed in place.</summary>
    /// <param name="index">Which one, from 0.</param>
    public Span<float> OwnVector(int index) => Own.Slice((index * Place.Length) + Place.Offset, Current.Length);
}
