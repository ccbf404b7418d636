namespace FedActors.Federation.Tasks;

/// <summary>The inputs of a node: one site's trainer and model shape.</summary>
/// <param name="ExamplesPerClass">The site's example count per class; null if there are no classes.</param>
internal sealed record NodeTask(
    ITrainer Trainer, ModelShape Shape, IReadOnlyList<long>? ExamplesPerClass = null)
{
    /// <summary>Evaluates models on the site's held-out examples; null if the site has no held-out examples.</summary>
    public IEvaluator? Evaluator { get; init; }

    /// <summary>The site's own trainer, if the user's code loads the examples; otherwise null.</summary>
    public DatasetTrainer? Dataset { get; } = Trainer as DatasetTrainer;

    /// <summary>Null if the site's own program trains.</summary>
    public ISiteStatistics? Statistics { get; } = Trainer as ISiteStatistics;

    public ModelCard Card { get; init; } = new();

    /// <summary>
    /// The <see cref="ModelOptions.Design"/> of the model that this node trains; null if the site's own program or script
    /// defines the model.
    /// </summary>
    public string? Design { get; init; }

    /// <summary>The script or assembly as it was when the trainer started; null for other trainers.</summary>
    public LocalCode? Code { get; init; }

    /// <summary>The model's additional tensors, which are not among the trained parameters; null if there are none.</summary>
    public ModelRest? Rest { get; init; }

    /// <summary>Whether the node has taken the untrained tensors from the seed nodes, because its own differed.</summary>
    public bool HasFetchedRest { get; init; }

    /// <summary>A few lines that summarise the table that was read; empty if there is no table.</summary>
    public IReadOnlyList<string> DataLines { get; init; } = [];

    /// <summary>
    /// The clipping norm from the node's configuration file. It applies in addition to the run's clipping norm, which is sent
    /// with each task.
    /// </summary>
    public double? ClipNorm { get; init; }

    /// <summary>The trainer processes; null if training runs in this process. The task's owner must dispose of them.</summary>
    public TrainerProcesses? Processes { get; init; }

    /// <inheritdoc cref="FederatedTask.Inputs"/>
    public TaskInputs? Inputs { get; init; }

    /// <summary>The index of this site's examples in <see cref="Inputs"/>.</summary>
    public int Part { get; init; }

    /// <summary>
    /// Whether the trainer can safely be given a task that requires example-level privacy: it either adds the required noise or
    /// refuses the task.
    /// </summary>
    public bool AddsNoise { get; init; } = true;

    /// <summary>Creates the task for a trainer that has its own data. The node's configuration file defines the model.</summary>
    public static NodeTask Of(NodeOptions options, ITrainer trainer) =>
        new(trainer, SharedLayout.ModelOf(SeedTask.Create(options.Federation).Shape)) { ClipNorm = options.Federation.Run.Local.ClipNorm, AddsNoise = trainer is IPrivateTrainer };

    /// <exception cref="MalformedInputException">
    /// The data is missing or damaged, cannot be partitioned as configured, or does not contain the requested part.
    /// </exception>
    /// <param name="isTrial">
    /// Whether this is a trial before the node has joined a run. In a trial, settings that the training script needs may still
    /// be missing.
    /// </param>
    public static NodeTask Create(NodeOptions options, ClientId client, bool isTrial = false)
    {
        FederationOptions federation = options.Federation;
        int parts = federation.Data.Centres;
        bool isWhole = parts == 1 && options.Centre is null && (federation.Data.IsOfFiles || federation.Model.IsOfSiteCode);
        int part = isWhole ? 0 : options.Centre ?? client.Value;
        if (part >= parts)
        {
            throw new MalformedInputException(
                options.Centre is null ? $"node number {part}" : $"node.centre = {part}",
                $"data.centres = {parts} splits the data into parts numbered 0 to {parts - 1}, so this node's part does not "
                + "exist. Raise data.centres to the same value on all nodes, or set node.centre to an existing part.");
        }

        var site = new LocalSite(part, options.SiteName, isTrial) { Number = isWhole ? client.Value : null };
        federation = federation with { Site = site };
        LocalCode? code = LocalCode.Of(federation.Model);
        federation = ServerRecord.With(federation, options.Kit, code);
        FederatedTask task = FederatedTask.Create(federation, null, new TrainingSecrets(_ => SystemRandomness.Instance, options.Rules.TellsLosses));
        var centre = new ClientId(part);
        return new NodeTask(task.TrainerOf(centre), SharedLayout.ModelOf(task.Shape), task.ExamplesPerClassOf(centre))
        {
            Code = code,
            DataLines = code is null ? task.DataLines : [.. task.DataLines, $"{code}"],
            ClipNorm = federation.Run.Local.ClipNorm,
            Card = task.Card,
            Design = federation.DrawsUpdates ? null : federation.Model.Design,
            Rest = task.Rest,
            Inputs = task.Inputs,
            Part = part,
            Processes = task.Processes,
            // If this node holds all the data, it also holds the pooled test examples.
            Evaluator = task.EvaluatorOf(centre) ?? (isWhole ? task.Evaluator : null),
        };
    }
}
