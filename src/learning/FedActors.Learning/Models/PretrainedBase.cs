namespace FedActors.Learning.Models;

/// <summary>
/// Starts a network from a file that has only a part of it, as is usual in fine-tuning. The file may lack tensors, and may have
/// a head with another number of outputs. Those tensors keep their initial values.
/// </summary>
/// <param name="drawn">The network's own initial values of the exchanged tensors.</param>
internal sealed class PretrainedBase(WeightsFile file, ModelVector drawn)
{
    private const int ListedMax = 12;

    /// <summary>Returns all names of a tensor.</summary>
    public Func<string, IEnumerable<string>> NamesOf { get; init; } = name => [name];

    /// <summary>The names of the network's tensors that are not exchanged.</summary>
    public IEnumerable<string> OtherNames { get; init; } = [];

    /// <summary>The exchanged tensors to take from the file. The trainer itself has loaded the others.</summary>
    public IReadOnlyList<TensorShape> Wanted { get; init; } = drawn.Shape.Tensors;

    /// <summary>Whether the file has supplied the network's frozen tensors.</summary>
    public bool HasFrozenBase { get; init; }

    /// <inheritdoc cref="Processes.TrainerMessage.Ready.LastParameter"/>
    public string? LastParameter { get; init; }

    /// <summary>Returns the initial model, and a sentence about each kind of tensor that was not loaded.</summary>
    /// <exception cref="MalformedInputException">The file belongs to another network.</exception>
    public (ModelVector First, string[] Omissions) Load()
    {
        TensorShape[] missing = [.. Wanted.Where(tensor => FindStored(tensor) is null)];
        TensorShape[] resized = [.. Wanted.Except(missing).GroupBy(tensor => LayerOf(tensor.Name))
            .Where(layer => IsResizedHead([.. layer], missing)).SelectMany(layer => layer)];
        TensorShape[] loaded = [.. Wanted.Except(missing).Except(resized)];
        string[] unused =
            file.ListOthers(drawn.Shape.Tensors.SelectMany(tensor => NamesOf(tensor.Name)).Concat(OtherNames));
        Array.ForEach(loaded, RequireShape);
        if (!HasFrozenBase && !IsBase(loaded, [.. missing, .. resized]))
        {
            throw RefuseStranger(loaded.Length, missing.FirstOrDefault() ?? resized[0], unused);
        }

        ModelVector first = loaded.Length == drawn.Shape.Tensors.Count ? file.Read(drawn.Shape, NamesOf) : Complete(loaded);
        string[] omissions =
        [
            .. Describe("has no values for these tensors, which keep their initial ones", missing.Select(each => each.Name)),
            .. Describe("has a head of another size, so these tensors keep their initial values", resized.Select(CompareShapes)),
            .. Describe("has tensors that the network lacks, and they are not used", unused),
        ];
        return (first, omissions);
    }

    /// <summary>Returns one sentence about <c>model.from</c>, or none if there are no tensors to list.</summary>
    public static string[] Describe(string fact, IEnumerable<string> tensors) =>
        tensors.ToArray() is [_, ..] listed ? [$"model.from {fact}: {TensorPatterns.Some(listed, ListedMax)}"] : [];

    private static string LayerOf(string name) => name[..(name.LastIndexOf('.') + 1)];

    /// <summary>A base is at least half of the network, or all but one of its top-level parts.</summary>
    private static bool IsBase(TensorShape[] loaded, TensorShape[] others)
    {
        static long CountValues(TensorShape[] tensors) => tensors.Sum(tensor => (long)tensor.Length);
        static string PartOf(TensorShape tensor) => tensor.Name.Split('.')[0];

        bool lacksOnePart = others.Select(PartOf).Distinct().ToArray() is [var part] && loaded.All(each => PartOf(each) != part);
        return loaded.Length >= others.Length || CountValues(loaded) >= CountValues(others) || (lacksOnePart && loaded is not []);
    }

    private StoredTensor? FindStored(TensorShape tensor) => file.Find(NamesOf(tensor.Name));

    /// <summary>
    /// All tensors of a head differ in its number of outputs and in nothing else. If an inner layer has another width, the layer
    /// after it has other inputs. A layer without a bias could be an embedding, so it must also be the last.
    /// </summary>
    private bool IsResizedHead(TensorShape[] layer, TensorShape[] missing)
    {
        (int Own, int Stored)?[] changes = [.. layer.Select(FindOnlyChange).Distinct()];
        if (changes is not [var (outputs, _)] || layer.All(tensor => tensor.Dimensions.Count < 2))
        {
            return false;
        }

        bool isLast = LastParameter is not null && layer.Any(tensor => NamesOf(tensor.Name).Contains(LastParameter));
        if (layer.All(tensor => tensor.Dimensions.Count > 1))
        {
            return isLast && layer.All(tensor => FindStored(tensor)!.Dimensions[0] != tensor.Dimensions[0]);
        }

        return isLast || !missing.Any(tensor => tensor.Dimensions is [_, var inputs, ..] && inputs == outputs);
    }

    /// <summary>Returns both sizes if a tensor differs from the stored one in exactly one dimension; otherwise null.</summary>
    private (int Own, int Stored)? FindOnlyChange(TensorShape tensor)
    {
        int[] stored = FindStored(tensor)!.Dimensions;
        return stored.Length == tensor.Dimensions.Count
            && tensor.Dimensions.Zip(stored).Where(sizes => sizes.First != sizes.Second).ToArray() is [var only] ? only : null;
    }

    private void RequireShape(TensorShape tensor)
    {
        if (!FindStored(tensor)!.Dimensions.SequenceEqual(tensor.Dimensions))
        {
            throw new MalformedInputException(file.Path, $"the run's model has {CompareShapes(tensor)}. Only the number of a "
                + "head's outputs may differ. Use weights from a model with the same model settings and columns, or remove this "
                + "layer from the file to train it from its initial values.");
        }
    }

    private string CompareShapes(TensorShape tensor) => $"{tensor.Name}[{InvariantText.Join(", ", tensor.Dimensions)}] "
        + $"(the file has [{InvariantText.Join(", ", FindStored(tensor)!.Dimensions)}])";

    private MalformedInputException RefuseStranger(int loaded, TensorShape wanted, string[] unused)
    {
        string others = unused is [] ? "" : $", and the file has {TensorPatterns.Some(unused, 3)}";
        return new(file.Path, $"only {loaded} of the {Wanted.Count} tensors that the run trains are in this file. "
            + $"The run's model has {wanted.Name}[{InvariantText.Join(", ", wanted.Dimensions)}]{others}. Use the weights of "
            + "this network, with the names that its state_dict gives them, including any prefix.");
    }

    private ModelVector Complete(TensorShape[] loaded)
    {
        ModelVector first = drawn.Copy();
        file.Overwrite(first, loaded, NamesOf);
        return first;
    }
}
