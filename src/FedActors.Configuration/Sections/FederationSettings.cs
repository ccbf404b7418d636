using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class FederationSettings
{
    // A region is a client of the run above.
    private static readonly SettingScope Retries = Trainers | SettingScope.Of(SettingPlace.Region);

    // The rows that centres train on decide how a seed scales its test rows.
    private static readonly SettingScope SeedsWithTable = SettingScope.Of(SettingPlace.Seed | SettingPlace.Region) & OwnTable;

    private static readonly SettingSection<ClientOptions> Clients = new SettingSection<ClientOptions>()
        .Set("heartbeat", RunSettings.WaitOrNone, o => o.HeartbeatInterval,
            "Time between greetings; less than run.silence-max, or centres at rest are taken for lost. Longer finds the dead later: with 1 s after 4 to 5 s "
            + "(run.suspicion). A node greets while it trains, however long that takes. 0 greets once.").CountsAlways()
            .In(OverNetwork)
        .Set("retry-delay", RunSettings.Wait, o => o.RetryDelay, "The first wait before a failed fetch, upload or offer is tried again; it doubles.").CountsAlways()
            .In(Retries)
        .Set("retry-delay-max", RunSettings.Wait, o => o.RetryDelayMax, "The longest such wait.").CountsAlways().In(Retries)
        .Set("retries-max", Whole(0, 1_000_000), o => o.RetriesMax, "After so many tries the task is given up.").CountsAlways()
            .In(Retries);

    public static FederationOptions Defaults { get; } = new() { Run = RunSettings.Defaults };

    /// <summary>The top level of a file.</summary>
    public static SettingSection<FederationOptions> Section { get; } = new SettingSection<FederationOptions>()
        .Set("name", Text.Unless(v => v.Length is > 0 and <= 200 ? null : $"found {v.Length} characters; wanted are 1 to 200, for example name = quickstart."),
            o => o.Name, "The run's name in its journal and reports, 1 to 200 characters. A journal goes on only under the name it began with.").CountsAlways()
            .In(RunOrRegion | (Nodes & When("model.from", o => o.Model.From is not null)))
        .Set("description", Text, o => o.Description, "A sentence for people; it changes nothing.").CountsNever()
            .In(Everywhere)
        .Set("seed", Long(), o => (long)o.Seed, (o, v) => o with { Seed = (ulong)v },
            "Determines all that is drawn: data, partition, first model, cohorts, batches. Same seed and settings, same final model, bit for bit.").CountsAlways()
            .In(Everywhere)
        .Several(AnalysisAssembly.Read, (_, _) => [], () => [AnalysisAssembly.Entry]).In(Everywhere)
        .With(ValidationSettings.Section, o => o, (_, v) => v)
        .With(StudySettings.Section, o => o, (_, v) => v)
        .Section("data", DataSettings.Section, o => o.Data, "What the run learns from.")
        .Section("partition", PartitionSettings.Section, o => o.Partition,
            "How the examples of idx, csv and blobs are divided; the other sources are split by centre already.")
            .In((Trainers & Source(DataSource.Idx, DataSource.Csv, DataSource.Sql, DataSource.Pictures, DataSource.Text, DataSource.Blobs)) | SeedsWithTable)
        .Section("model", ModelSettings.Section, o => o.Model, "What is trained.")
        .Section("trainer", TrainerSettings.Section, o => o.Trainer,
            "The process that trains what FedActors does not train itself: model.kind = python, cnn, module or torchscript.").CountsNever()
            .In(Trainers)
        .Section("run", RunSettings.Section, o => o.Run, "How rounds go, and when the run ends.")
        .Section("strategy", StrategySettings.Section, o => o.Strategy, "How updates make the next model.")
        .Section("training", TrainingSettings.Section, o => o, (_, v) => v, "How centres train.")
        .Section("compression", CompressionSettings.Section, o => o.Run,
            "In how few bytes updates travel. The parts compose: selection first, then rotation, then the code of each value.").CountsWhen(o => CompressionSettings.Counts(o.Run))
            .In(TheRun)
        .Section("aggregation", AggregationSettings.Section, o => o.Run,
            "What makes one vector of a round's updates, and whether the aggregator sees them or only their sums. docs/PRIVACY.md says what encryption promises.")
            .In(RunOrRegion)
        .Section("selection", SelectionSettings.Section, o => o.Run.Selection, (o, v) => o with { Run = o.Run with { Selection = v } },
            "Who is asked in a round. All but auto, uniform and poisson prefer some centres, so that the model leans towards their data: look at the worst centre "
            + "in the report. What they have learnt is in the journal and outlives the aggregator.").CountsWhen(o => o.Run.Selection != new Core.Selection.SelectionOptions())
            .In(TheRun)
        .Section("privacy", PrivacySettings.Section, o => o.Run.Privacy, (o, v) => o with { Run = o.Run with { Privacy = v } },
            "Client-level differential privacy: models that nearly do not depend on whether any one centre took part. docs/PRIVACY.md says what it promises and "
            + "what not.").In(RunOrRegion)
        .Section("clients", Clients, o => o.Clients, "How centres keep in touch.")
        .Section("export", ExportSettings.Section, o => o.Export, "Who else is told how the run goes (docs/OPERATIONS.md).").CountsNever()
            .In(SettingScope.Of(SettingPlace.Run | SettingPlace.Simulate | SettingPlace.Seed | SettingPlace.Region))
        .Set("agreed-cell-min", Whole(1), o => o.CellMin,
            "Written by seeds into the store: the highest node.policy.cell-min of the sites that add up statistics or scores.").CountsNever()
            .In(Stored)
        .Set("threads", Whole(0, 1024), o => o.Threads, "Threads for training and evaluation; 0 takes one per core. It never changes a result.").CountsNever()
            .In(Everywhere);
}

internal static class ExportSettings
{
    public static SettingSection<ExportOptions> Section { get; } = new SettingSection<ExportOptions>()
        .Set("tensorboard", ModelSettings.OwnFile with { Words = "directory or null" }, o => o.TensorBoard,
            "A directory for TensorBoard's event files: a folder for each run, and in it one for each site. A seed writes them while it leads; for runs that operators start, this setting of the seed's own file counts.");
}
