namespace FedActors.Federation.Tasks;

/// <summary>The inputs of a node: one site's trainer and model shape.</summary>
/// <param name="ExamplesPerClass">The site's example count per class; null if there are no classes.</param>
internal sealed record NodeTask(
    ITrainer Trainer, ModelShape Shape, IReadOnlyList<long>? ExamplesPerClass = null)
{
    /// <summary>Evaluates models on the site's held-out examples; null if it has none.</summary>
    public IEvaluator? Evaluator { get; init; }

    public ModelCard Card { get; init; } = new();

    /// <summary><see cref="ModelOptions.Design"/> of what is trained here; null if a program or script of the site decides it.</summary>
    public string? Design { get; init; }

    /// <summary>The model's tensors besides the trained vector; null if there are none.</summary>
    public ModelRest? Rest { get; init; }

    /// <summary>A few lines that summarise the table that was read; empty if there is no table.</summary>
    public IReadOnlyList<string> DataLines { get; init; } = [];

    /// <summary>
    /// The clip bound from the node's own file. It applies in addition to the run's bound, which comes with each task.
    /// </summary>
    public double? ClipNorm { get; init; }

    /// <summary>The trainer processes; null if this process trains. The task's user must dispose of them.</summary>
    public TrainerProcesses? Processes { get; init; }

    /// <inheritdoc cref="FederatedTask.Table"/>
    public TableExamples? Table { get; init; }

    /// <summary>Whether the trainer implements example-level privacy, or refuses such tasks itself.</summary>
    public bool AddsNoise { get; init; } = true;

    /// <summary>Creates the task for a trainer that has its own data. The node's file defines the model.</summary>
    public static NodeTask Of(NodeOptions options, ITrainer trainer) =>
        new(trainer, SharedLayout.ModelOf(FederatedTaskFactory.CreateForSeed(options.Federation).Shape)) { ClipNorm = options.Federation.Run.Local.ClipNorm, AddsNoise = trainer is IPrivateTrainer };

    /// <exception cref="MalformedInputException">
    /// The data is missing, damaged, cannot be partitioned as configured, or has no such part.
    /// </exception>
    /// <param name="isTrial">Whether no run is known yet, in which case a script may lack settings that it needs.</param>
    public static NodeTask Create(NodeOptions options, ClientId client, bool isTrial = false)
    {
        FederationOptions federation = options.Federation;
        int parts = federation.Data.Centres;
        bool isWhole = parts == 1 && options.Centre is null && (federation.Data.IsOfFiles || federation.Model.IsOfScript);
        int part = isWhole ? 0 : options.Centre ?? client.Value;
        if (part >= parts)
        {
            throw new MalformedInputException(
                options.Centre is null ? $"node number {part}" : $"node.centre = {part}",
                $"data.centres is {parts}, so only parts 0 to {parts - 1} exist. Set data.centres to the same number of parts "
                + "on all nodes, or name a part in node.centre.");
        }

        federation = federation with { Site = new LocalSite(part, options.SiteName, isTrial) };
        FederatedTask task = FederatedTaskFactory.Create(federation, null, new TrainingSecrets(_ => SystemRandomness.Instance, options.Rules.TellsLosses));
        var centre = new ClientId(part);
        return new NodeTask(task.TrainerOf(centre), SharedLayout.ModelOf(task.Shape), task.ExamplesPerClassOf(centre))
        {
            // If all the data belongs to this node, so do the pooled test examples.
            DataLines = task.DataLines,
            ClipNorm = federation.Run.Local.ClipNorm,
            Card = task.Card,
            Design = federation.DrawsUpdates ? null : federation.Model.Design,
            Rest = task.Rest,
            Table = task.Table,
            Processes = task.Processes,
            Evaluator = task.EvaluatorOf(centre) ?? (isWhole ? task.Evaluator : null),
        };
    }
}
