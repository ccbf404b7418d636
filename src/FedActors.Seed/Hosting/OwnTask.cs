namespace FedActors.Seed.Hosting;

/// <summary>The model and strategy of the run in the seed node's configuration file.</summary>
/// <param name="Task">Null if the file describes no run that trains a model.</param>
internal sealed record OwnTask(SeedTask? Task)
{
    /// <exception cref="MalformedInputException">This seed node cannot lead the run.</exception>
    public static OwnTask Create(SeedOptions options, RegisteredKinds kinds, ILogger log)
    {
        kinds.Plan(options.Federation).Kind.CheckOwnRun(options.Federation, log);
        if (options is not { HasRun: true, Federation: TrainingOptions })
        {
            return new OwnTask(Task: null);
        }

        SeedTask task = SeedTask.Create(options.Federation);
        ModelSize.Require(options.Federation.Run, task);
        return new OwnTask(task);
    }
}
