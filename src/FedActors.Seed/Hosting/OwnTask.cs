namespace FedActors.Seed.Hosting;

/// <summary>The model and strategy of the run in the seed node's configuration file.</summary>
/// <param name="Task">Null if the file describes no run that trains a model.</param>
internal sealed record OwnTask(SeedTask? Task)
{
    /// <exception cref="MalformedInputException">This seed node cannot lead the run.</exception>
    public static OwnTask Create(SeedOptions options, ILogger log)
    {
        if (options.Federation is StudyOptions study)
        {
            InstalledMethods.NeedsOf(study);
            if (study.Data.IsTable)
            {
                log.Event(LogLevel.Warning, "setting", "a seed node does not read a table for analyses, and does not send the "
                    + "data.csv or data.sql settings to the sites. Set table options such as \"categorical\", \"missing\", "
                    + "\"spellings\" and \"group\" in each node's configuration file; they have no effect here.");
            }
        }

        if (options is not { HasRun: true, Federation: TrainingOptions })
        {
            return new OwnTask(Task: null);
        }

        SeedTask task = SeedTask.Create(options.Federation);
        ModelSize.Require(options.Federation.Run, task);
        return new OwnTask(task);
    }
}
