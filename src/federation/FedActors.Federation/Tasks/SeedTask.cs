namespace FedActors.Federation.Tasks;

/// <summary>The inputs of a seed node: the initial model, the strategy and any test examples.</summary>
/// <param name="InitialModel">
/// Creates the model of round 0 from the run's random seed. Each call creates a new instance, so the model need not be kept in
/// memory.
/// </param>
/// <param name="Evaluator">Evaluates models on test examples; null if the seed node has no test examples.</param>
internal sealed record SeedTask(ModelShape Shape, Func<ModelVector> InitialModel, Strategy Strategy, IEvaluator? Evaluator)
{
    /// <summary>
    /// Creates the complete initial model. Null if the trained parameter vector fully describes the model, that is, if there
    /// are no additional tensors or tensor roles.
    /// </summary>
    public Func<TensorFile>? Whole { get; private init; }

    /// <summary>The digest of the frozen tensors, which is the same at all sites; null if all tensors are trained.</summary>
    public Sha256Digest? Rest { get; private init; }

    /// <summary>
    /// The digest of the model's integer and constant buffers; null if the initial model does not record this digest.
    /// </summary>
    public Sha256Digest? Kept { get; private init; }

    /// <exception cref="MalformedInputException">
    /// The data is missing, damaged, or cannot be partitioned as configured.
    /// </exception>
    public static SeedTask Create(FederationOptions options)
    {
        options.Data.RequireOrder();
        if (options.Model.IsKnownToSites)
        {
            return ProcessTask.CreateForSeed(options);
        }

        if (ExampleSources.Find(options).FindShape(options) is { } inputs)
        {
            ModelVector CreateModel() => FirstModel.Create(options, inputs);
            return Of(options, CreateModel().Shape, CreateModel, _ => null);
        }

        if (options.Model.IsOfProcess)
        {
            throw new MalformedInputException(
                $"model.kind = {SettingType.Kebab(options.Model.Kind)}",
                "a seed node can aggregate this kind of model but cannot load data for it. Change data.source from "
                + $"\"{SettingType.Kebab(options.Data.Source)}\" to \"declared\", and set data.declared.features and "
                + "data.declared.classes (for images, data.declared.picture replaces features).");
        }

        return DenseTask.CreateForSeed(options, ExampleSources.Require(options));
    }

    /// <summary>
    /// Creates the task for a run whose model is defined only by a file. Tensors that are not exchanged with the sites stay in
    /// the file.
    /// </summary>
    internal static SeedTask Of(FederationOptions options, WeightsFile first)
    {
        ModelShape shape = first.Travelling(options.Model.Trained);
        shape = options.Run.Privacy is null ? shape : shape.WithFixed(first.Roles?.Agreed?.Keys ?? []);
        Strategy strategy = RunStrategy.Create(options, shape);
        return new SeedTask(SharedLayout.Of(shape, strategy), () => SharedLayout.Extended(first.Read(shape), strategy), strategy, null)
        {
            Whole = first.Roles is null && options.Model.Trained.Count == 0 && first.Stored.Tensors.Count == shape.Tensors.Count ? null : () => first.Stored,
            Rest = first.FrozenDigest(shape.Tensors.Select(tensor => tensor.Name)),
            Kept = ModelRest.Of(first).KeptDigest,
        };
    }

    /// <summary>Creates the task for a run in which some of the model's tensors may be frozen.</summary>
    /// <exception cref="Core.MalformedInputException">
    /// The strategy is incompatible with the model, or the trained part is invalid.
    /// </exception>
    internal static SeedTask Of(FederationOptions options, ModelShape whole, Func<ModelVector> first, Func<ModelPart?, IEvaluator?> evaluatorOf)
    {
        // A large model is initialised only when it is needed.
        ModelPart? part = options.Model.Trained.Count == 0 ? null : FirstModel.FindPart(options.Model, first());
        ModelShape shape = part?.Shape ?? whole;
        Strategy strategy = RunStrategy.Create(options, shape);
        return new SeedTask(SharedLayout.Of(shape, strategy), () => SharedLayout.Extended(Trained(first()), strategy), strategy, evaluatorOf(part))
        {
            Whole = part is null ? null : () => TensorFile.Of(first()), Rest = part?.Rest().FrozenDigest,
        };

        ModelVector Trained(ModelVector made) => FirstModel.FindPart(options.Model, made)?.First() ?? made;
    }
}
