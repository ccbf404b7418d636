namespace FedActors.Configuration.Options;

/// <summary>A federated run as its configuration describes it: validated, complete with defaults, free of contradictions.</summary>
internal sealed record FederationOptions
{
    /// <summary>Nodes of earlier releases would ignore <c>model.settings</c>. They do not announce <see cref="ScriptKind"/>.</summary>
    public const string ProcessKind = "process", ScriptKind = "script-with-settings";

    public string Name { get; init; } = "quickstart";

    public string Description { get; init; } = "";

    public ulong Seed { get; init; } = 1;

    public required RunOptions Run { get; init; }

    public StrategyOptions Strategy { get; init; } = new();

    public bool SyntheticTraining { get; init; }

    /// <summary>The settings that have the defaults for tables until the sites have said what their data are.</summary>
    public IReadOnlyList<string> TableDefaults { get; init; } = [];

    public TrainingDevice Device { get; init; }

    public ModelOptions Model { get; init; } = new();

    /// <summary>The analyses that the run computes instead of training a model; null if it trains.</summary>
    public StudyPlan? Study { get; init; }

    /// <summary>How the run's models are validated, trained ones too; null if they are not.</summary>
    public ValidationPlan? Validation { get; init; }

    /// <summary>Whether a run of analyses leaves masks to <see cref="ForStudyOf"/>, because its file does not set them.</summary>
    public bool MasksByDefault { get; init; }

    /// <summary>The options for a study with so many sites: masked from three sites on, unless the file has decided.</summary>
    public FederationOptions ForStudyOf(int sites) => !MasksByDefault || sites < SecAggSetting.CohortMin ? this
        : this with { MasksByDefault = false, Run = Run with { Encryption = new SecAggOptions { Kind = SecAggKind.Secagg } } };

    /// <summary>The analysis methods that this process has installed. It is no setting.</summary>
    public MethodCatalogue Methods { get; init; } = MethodCatalogue.BuiltIn;

    public TrainerOptions Trainer { get; init; } = new();

    /// <summary>Null if this process trains for all sites.</summary>
    public LocalSite? Site { get; init; }

    /// <summary>The training settings that the file states, by their names in a task, even if they have their defaults.</summary>
    public IReadOnlyList<string> StatedTraining { get; init; } = [];

    public DataOptions Data { get; init; } = new();

    public PartitionOptions Partition { get; init; } = new();

    public ClientOptions Clients { get; init; } = new();

    public ExportOptions Export { get; init; } = new();

    public int Threads { get; init; }

    /// <summary>In a run that adds up statistics or scores: the highest <c>node.policy.cell-min</c> of its sites, which applies to the totals.</summary>
    public int CellMin { get; init; } = DataSetRules.CellMinDefault;

    /// <summary>The threads to use on this machine, 1 or more.</summary>
    public int ThreadCount => Threads == 0 ? Environment.ProcessorCount : Threads;

    /// <summary>The kind of trainer that the run's tasks need and its nodes have, as they announce it.</summary>
    public string TrainerKind
    {
        get => field ?? (DrawsUpdates ? "synthetic" : !Model.IsOfProcess ? "managed" : Model.HasScriptInputs ? ScriptKind : ProcessKind);
        init;
    }

    public bool DrawsUpdates => SyntheticTraining || Model.Kind == ModelKind.None;

    /// <summary>Whether the run's sites agree on how their tables are read: these are theirs, the run does not say it, and it promises no privacy that sums would break.</summary>
    public bool SitesAgreeOnColumns =>
        this is { Data: { Source: DataSource.Declared, Schema: null or { IsScaled: false } }, DrawsUpdates: false, Run: { Privacy: null, Local.ExamplePrivacy: null } };
}
