using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class FederationSettings
{
    public const int NameLengthMax = 200;

    // The scope of the retry settings. It includes regions, because a region acts as a client of its parent run.
    private static readonly SettingScope Retries = Trainers | SettingScope.Of(SettingPlace.Region);

    // A seed node scales its test rows with statistics of the sites' training rows, so it needs the partition settings.
    private static readonly SettingScope SeedsWithTable = SettingScope.Of(SettingPlace.Seed | SettingPlace.Region) & OwnTable;

    private static readonly SettingSection<ClientOptions> Clients = new SettingSection<ClientOptions>()
        .Set("heartbeat", RunSettings.WaitOrNone, o => o.HeartbeatInterval,
            "The interval between a node's heartbeats, which continue during training. The interval must be less than "
            + "run.silence-max, or idle sites are considered lost. With an interval of 1 s, a failed site is detected in 4 to "
            + "5 s (see run.suspicion); longer intervals delay detection. 0 sends one heartbeat and no more.")
            .CountsAlways().In(OverNetwork)
        .Set("retry-delay", RunSettings.Wait, o => o.RetryDelay,
            "The initial delay before a failed download, upload or offer is retried. It doubles with each retry.")
            .CountsAlways().In(Retries)
        .Set("retry-delay-max", RunSettings.Wait, o => o.RetryDelayMax,
            "The maximum delay between retries.")
            .Internal().CountsAlways().In(Retries)
        .Set("retries-max", Whole(0, 1_000_000), o => o.RetriesMax,
            "The number of retries after which a site abandons the task.")
            .Internal().CountsAlways().In(Retries);

    public static FederationOptions Defaults { get; } = new TrainingOptions { Run = RunSettings.Defaults };

    /// <summary>The top-level settings of a configuration file.</summary>
    /// <param name="added">The top-level settings of a module and of further kinds of run.</param>
    /// <param name="addedToModel">A module's settings in <c>model</c>.</param>
    public static SettingSection<FederationOptions> CreateSection(
        SettingSection<FederationOptions> added,
        SettingSection<ModelOptions> addedToModel) => new SettingSection<FederationOptions>()
        .Set("name", Text.Unless(v => v.Length is > 0 and <= NameLengthMax ? null : $"found {v.Length} characters; expected 1 "
            + $"to {NameLengthMax}, for example name = quickstart."),
            o => o.Name,
                "The run's name in its journal and reports, 1 to 200 characters. A run can be resumed only under its original "
                + "name.")
            .CountsAlways().In(RunOrRegion | (Nodes & When("model.from", o => o.Model.From is not null)))
        .Set("description", Text, o => o.Description,
            "A free-text description of the run. It has no effect on the result.")
            .CountsNever().In(Everywhere)
        .Set("project", TextOrNull, o => o.Project, (o, v) => o with { Project = v },
            "The project under which \"fedactors start\" signs the run. null uses the kit's default project, if it has one, and "
            + "\"none\" uses no project. See docs/reference/site-policy.md#projects.")
            .CountsNever().In(SettingScope.Of(SettingPlace.Start)).Protects(Unless("project", "none"))
        .Set("signed-request", TextOrNull, o => o.SignedRequest, (o, v) => o with { SignedRequest = v },
            "Written by \"fedactors start\": the project and the run's description, with their owner's signature.")
            .Internal().CountsNever().In(Stored)
        .With(LineSettings.Section, o => o, (_, v) => v)
        .Set("seed", Long(), o => (long)o.Seed, (o, v) => o with { Seed = (ulong)v },
            "The random seed for generated data, partitions, the initial model, cohorts and batches. The same random seed and "
            + "settings give a bit-identical final model.")
            .CountsAlways().In(Everywhere)
        .With(added, o => o, (_, v) => v)
        .Section("data", DataSettings.Section, o => o.Data, "The run's data.")
        .Section("partition", PartitionSettings.Section, o => o.Partition,
            "How examples are divided among sites if data.source is idx, csv, sql, pictures, text or blobs. The other sources "
            + "are already partitioned.")
            .In((Trainers & Source(DataSource.Idx, DataSource.Csv, DataSource.Sql, DataSource.Pictures, DataSource.Text, DataSource.Blobs)) | SeedsWithTable)
        .Section("model", ModelSettings.CreateSection(addedToModel), o => o.Model, "The model to train.")
        .Section("trainer", TrainerSettings.Section, o => o.Trainer,
            "The external process that trains the model if FedActors does not train it directly, for example with model.kind = "
            + "python, cnn, module or torchscript.")
            .CountsNever().In(Trainers | (SettingScope.Of(SettingPlace.Start) & ModelSettings.NamesCode))
        .Section("run", RunSettings.Section, o => o.Run, "How rounds are scheduled, and when the run ends.")
        .Section("strategy", StrategySettings.Section, o => o.Strategy, "How updates are combined into the next model.")
        .Section("training", TrainingSettings.Section, o => o, (_, v) => v, "How each site trains locally.")
        .Section("compression", CompressionSettings.Section, o => o.Run,
            "How updates are compressed. The steps apply in this order: top-k selection, rotation, value encoding.")
            .CountsWhen(o => CompressionSettings.Counts(o.Run))
            .In(TheRun)
        .Section("aggregation", AggregationSettings.Section, o => o.Run,
            "How a round's updates are combined, and whether the aggregator sees individual updates or only their sum. "
            + "docs/reference/masks-and-noise.md describes what aggregation.encryption guarantees.")
            .In(RunOrRegion)
        .Section("selection", SelectionSettings.Section, o => o.Run.Selection, (o, v) => o with { Run = o.Run with { Selection = v } },
            "How sites are selected for each round. Methods other than \"auto\", \"uniform\" and \"poisson\" favour some sites "
            + "and so bias the model towards those sites' data; check the worst-performing site in the report. The selection "
            + "state is stored in the journal and survives a failover.")
            .CountsWhen(o => o.Run.Selection != new Core.Selection.SelectionOptions())
            .In(TheRun)
        .Section("privacy", PrivacySettings.Section, o => o.Run.Privacy, (o, v) => o with { Run = o.Run with { Privacy = v } },
            "Client-level differential privacy, which limits how much the trained models can reveal about any one site, "
            + "including whether it took part. docs/reference/masks-and-noise.md describes the guarantee and its limits.")
            .In(RunOrRegion).Protects(Unless("privacy.mechanism", "none"))
        .Section("clients", Clients, o => o.Clients, "Heartbeat and retry settings for the sites.")
        .Section("export", ExportSettings.Section, o => o.Export,
            "Exports the run's metrics to other tools (docs/reference/monitoring.md).")
            .CountsNever()
            .In(SettingScope.Of(SettingPlace.Run | SettingPlace.Simulate | SettingPlace.Seed | SettingPlace.Region))
        .Set("agreed-cell-min", Whole(1), o => o.CellMin,
            "Written to the store by seed nodes: the highest disclosure threshold (node.policy.cell-min) among the sites whose "
            + "statistics or scores are summed.")
            .Internal().CountsNever().In(Stored)
        .Set("threads", Whole(0, 1024), o => o.Threads,
            "The number of threads for training and evaluation; 0 uses one per core. It never affects results.")
            .CountsNever().In(Everywhere);
}

internal static class ExportSettings
{
    public static SettingSection<ExportOptions> Section { get; } = new SettingSection<ExportOptions>()
        .Set("tensorboard", ModelSettings.OwnFile with { Words = "directory or null" }, o => o.TensorBoard,
            "The directory for TensorBoard event files, with one folder per run and a subfolder per site. The leader writes "
            + "the files. For runs started by an operator, this setting is read from the seed node's configuration file.");
}
