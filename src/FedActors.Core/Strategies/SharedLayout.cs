namespace FedActors.Core.Strategies;

/// <summary>
/// The layout of the vector that is sent to the sites and returned as an update: the model, followed by the strategy's shared
/// vectors and scalars. In a file, the tensor names distinguish the model from the strategy's data.
/// </summary>
internal static class SharedLayout
{
    /// <summary>The name prefix of tensors that do not belong to the model.</summary>
    public const string Prefix = "strategy.";

    /// <summary>Returns the shape of the whole vector: the model plus the strategy's shared data.</summary>
    public static ModelShape Of(ModelShape model, Strategy strategy) => Of(model, strategy.SharedVectors, strategy.SharedNumbers);

    /// <summary>Returns the shape of the whole vector, given the names of the shared vectors and numbers.</summary>
    public static ModelShape Of(ModelShape model, IReadOnlyList<string> vectors, IReadOnlyList<string> numbers) =>
        vectors.Count + numbers.Count == 0 ? model : ModelShape.Of(
        [
            .. model.Tensors.Select(tensor => (tensor.Name, tensor.Dimensions.ToArray())),
            .. vectors.SelectMany(vector => model.Tensors.Select(tensor => ($"{Prefix}{vector}.{tensor.Name}", tensor.Dimensions.ToArray()))),
            .. numbers.Select(number => ($"{Prefix}{number}", new[] { 1 })),
        ]).WithFlagsOf(model.Tensors);

    /// <summary>
    /// Returns an error message (without a final full stop) if the strategy's vectors do not fit into one array; otherwise
    /// null.
    /// </summary>
    public static string? SizeFlaw(ModelShape model, Strategy strategy)
    {
        int vectors = Math.Max(1 + strategy.SharedVectors.Count, strategy.ServerVectors.Count);
        int most = (ModelShape.DimensionMax - strategy.SharedNumbers.Count) / vectors;
        return model.Dimension <= most ? null : $"the model has {model.Dimension} values, but the limit for this strategy is "
            + $"{most}";
    }

    /// <summary>Returns a vector that contains the model, followed by zeros for the strategy's shared data.</summary>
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

    /// <summary>Derives the parts of an update from the names of its tensors.</summary>
    public static UpdateParts PartsOf(ModelShape whole)
    {
        int model = ModelOf(whole).Dimension;
        int numbers = whole.Tensors.Count(tensor => tensor.Name.StartsWith(Prefix, StringComparison.Ordinal) && !tensor.Name[Prefix.Length..].Contains('.', StringComparison.Ordinal));
        return new UpdateParts((whole.Dimension - numbers) / model, model, numbers);
    }

    /// <summary>Returns the parts of an update, with the ranges that the compression leaves exact.</summary>
    public static UpdateParts PartsOf(ModelShape whole, UpdateCompression compression) => PartsOf(whole) with
    {
        Exact = compression.ExactBuffers && whole.Buffers.Count > 0
            ? [.. whole.Buffers.Select(buffer => new ValueRange(buffer.Offset, buffer.Length))] : null,
    };

    /// <summary>Returns the shape of the strategy's server-only vectors, or null if it has none.</summary>
    public static ModelShape? ServerOf(int modelLength, Strategy strategy) => strategy.ServerVectors.Count == 0
        ? null
        : ModelShape.Of([.. strategy.ServerVectors.Select(vector => ($"{Prefix}{vector.Name}", new[] { modelLength }))]);

    /// <summary>Arranges stored server-only vectors as the strategy has them. An earlier release may have stored fewer.</summary>
    internal static ModelVector CompleteServer(ModelVector stored, int modelLength, Strategy strategy)
    {
        if (stored.Shape.Equals(ServerOf(modelLength, strategy)))
        {
            return stored;
        }

        ModelVector vectors = InitialServer(modelLength, strategy)!;
        foreach (TensorShape tensor in stored.Shape.Tensors)
        {
            TensorShape place =
                vectors.Shape.Tensors.FirstOrDefault(own => own.Name == tensor.Name && own.Length == tensor.Length)
                ?? throw new MalformedInputException($"strategy.name = {strategy.Name}",
                    $"the stored vector {tensor.Name} does not belong to this strategy and model. Restore the run's settings.");
            stored[tensor].CopyTo(vectors[place]);
        }

        return vectors;
    }

    /// <summary>Returns the initial values of the strategy's server-only vectors, or null if it has none.</summary>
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

/// <summary>A range of the model or of a shared vector, with the inputs and the output of the server's step.</summary>
public readonly ref struct ServerSlice
{
    /// <summary>The vector's index: 0 is the model; higher indices are <see cref="Strategy.SharedVectors"/>.</summary>
    public int Vector { get; init; }

    /// <summary>The values at the start of the round, float32[n].</summary>
    public required ReadOnlySpan<float> Current { get; init; }

    /// <summary>The aggregate of the updates, usually their mean, float64[n].</summary>
    public required ReadOnlySpan<double> Aggregate { get; init; }

    /// <summary>Receives the next values, float32[n]. It may be the same span as <see cref="Current"/>.</summary>
    public required Span<float> Next { get; init; }

    /// <summary>The aggregate of each of <see cref="Strategy.SharedNumbers"/>.</summary>
    public ReadOnlySpan<double> Numbers { get; init; }

    /// <summary>The round's context.</summary>
    public ServerRound Round { get; init; }

    /// <summary>The complete server-only vectors, concatenated. They are updated in place.</summary>
    internal Span<float> Own { get; init; }

    /// <summary>The offset of the range in its vector, and the vector's length.</summary>
    internal (int Offset, int Length) Place { get; init; }

    /// <summary>
    /// Returns the part of one of <see cref="Strategy.ServerVectors"/> that corresponds to this slice, float32[n], to be
    /// updated in place.
    /// </summary>
    /// <param name="index">The zero-based index of the server vector.</param>
    public Span<float> OwnVector(int index) => Own.Slice((index * Place.Length) + Place.Offset, Current.Length);
}
