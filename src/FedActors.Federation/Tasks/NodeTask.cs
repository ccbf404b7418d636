namespace FedActors.Federation.Tasks;

/// <summary>What a worker node works on: one centre's trainer.</summary>
/// <param name="ExamplesPerClass">How many examples of each class it has; null where there are no classes.</param>
internal sealed record NodeTask(
    ITrainer Trainer, ModelShape Shape, IReadOnlyList<long>? ExamplesPerClass = null)
{
    /// <summary>Measures models on the examples that the centre keeps for testing; null where it keeps none.</summary>
    public IEvaluator? Evaluator { get; init; }

    public ModelCard Card { get; init; } = new();

    /// <summary><see cref="ModelOptions.Design"/> of what is trained here; null if a program or script of the site decides it.</summary>
    public string? Design { get; init; }

    /// <summary>What the model has beside the vector; null for nothing.</summary>
    public ModelRest? Rest { get; init; }

    /// <summary>What was read from a table, in a few lines; none where there is no table.</summary>
    public IReadOnlyList<string> DataLines { get; init; } = [];

    /// <summary>The run's bound on updates comes with each task; one that stands in the node's own file holds beside it.</summary>
    public double? ClipNorm { get; init; }

    /// <summary>The processes that train; null where this one does. Whoever uses the task ends them.</summary>
    public TrainerProcesses? Processes { get; init; }

    /// <inheritdoc cref="FederatedTask.Table"/>
    public TableExamples? Table { get; init; }

    /// <summary>Whether the trainer heeds example privacy, or refuses it by itself.</summary>
    public bool AddsNoise { get; init; } = true;

    /// <summary>For a trainer that has data of its own; the model is what the node's file says.</summary>
    public static NodeTask Of(NodeOptions options, ITrainer trainer) =>
        new(trainer, SharedLayout.ModelOf(FederatedTaskFactory.CreateForSeed(options.Federation).Shape)) { ClipNorm = options.Federation.Run.Local.ClipNorm, AddsNoise = trainer is IPrivateTrainer };

    /// <exception cref="MalformedInputException">The data are missing, damaged, cannot be divided so, or have no such part.</exception>
    /// <param name="isTrial">Whether no run is known yet, so that a script may lack settings that it needs.</param>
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
                $"data.centres is {parts}, so that parts 0 to {parts - 1} are there. Set data.centres to the number of parts, as all nodes do, "
                + "or name a part in node.centre.");
        }

        federation = federation with { Site = new LocalSite(part, options.SiteName, isTrial) };
        FederatedTask task = FederatedTaskFactory.Create(federation, null, new TrainingSecrets(_ => SystemRandomness.Instance, options.Rules.TellsLosses));
        var centre = new ClientId(part);
        return new NodeTask(task.TrainerOf(centre), SharedLayout.ModelOf(task.Shape), task.ExamplesPerClassOf(centre))
        {
            // Where all the data are this node's, so are the pooled test examples.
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
