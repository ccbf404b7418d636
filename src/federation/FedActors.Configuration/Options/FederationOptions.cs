namespace FedActors.Configuration.Options;

/// <summary>
/// The settings that every kind of run has, validated and completed with defaults. Each kind has its own subclass, such as
/// <see cref="TrainingOptions"/>, and code for one kind takes that type.
/// </summary>
internal abstract record FederationOptions
{
    public const ulong SeedDefault = 1;

    public const int CellMinDefault = SourceOptions.CellMinDefault;

    /// <summary>
    /// The trainer kinds of external processes. Runs with <c>model.settings</c> require <see cref="ScriptKind"/>, which
    /// excludes nodes from earlier releases because they would ignore those settings.
    /// </summary>
    public const string ProcessKind = "process", ScriptKind = "script-with-settings";

    public string Name { get; init; } = "quickstart";

    public string Description { get; init; } = "";

    /// <summary>The name of the run's project; null if it has none.</summary>
    internal string? Project { get; init; }

    /// <summary>The request that the run's owner has signed; null if the run has no project.</summary>
    internal string? SignedRequest { get; init; }

    /// <inheritdoc cref="RunRecord.Link"/>
    internal RunLink? Link { get; init; }

    /// <summary>The run whose model this one must beat; null unless it is a successor.</summary>
    internal string? Predecessor => Link is { IsOfSuccessor: true } ? Link.Predecessor : null;

    /// <summary>The sites of a simulated folder, by number; otherwise empty. This is not a setting.</summary>
    internal IReadOnlyList<RehearsedSite> Rehearsed { get; init; } = [];

    /// <summary>Whether this process reads each site's own data in place of the site's node.</summary>
    internal bool ReadsSiteData => Rehearsed.Count > 0 && Data.Source == DataSource.Declared;

    public ulong Seed { get; init; } = SeedDefault;

    public required RunOptions Run { get; init; }

    public StrategyOptions Strategy { get; init; } = new();

    public bool SyntheticTraining { get; init; }

    /// <summary>
    /// The settings that provisionally use the default values for tabular data, until the sites report what kind of data they
    /// have.
    /// </summary>
    public IReadOnlyList<string> TableDefaults { get; init; } = [];

    /// <summary>Whether the run chooses the training settings that its file leaves unset.</summary>
    public bool IsAutomatic { get; init; }

    /// <summary>
    /// The paths of the settings that an automatic run chooses. A stored run lists them, because it states every value.
    /// </summary>
    public IReadOnlyList<string> Chosen { get; init; } = [];

    /// <summary>Whether the run chooses this setting, or the section that contains it.</summary>
    public bool Chooses(string path) => Chosen.Any(chosen => $"{path}.".StartsWith($"{chosen}.", StringComparison.Ordinal));

    /// <summary>
    /// Whether the reader adds neither <see cref="AutomaticDefaults"/> nor <see cref="DefaultMasks"/>, because the run has begun
    /// without them or belongs to a region. This is not a setting.
    /// </summary>
    public bool IsAsStated { get; init; }

    /// <summary>
    /// Whether a node's own file includes the run of this name with a setting that excludes masks. This is not a setting.
    /// </summary>
    public bool StatesUnmaskedRun { get; init; }

    public TrainingDevice Device { get; init; }

    public ModelOptions Model { get; init; } = new();

    /// <summary>The validation plan for fitted or trained models; null for no validation.</summary>
    public ValidationPlan? Validation { get; init; }

    /// <summary>The <c>person-privacy</c> section as written; null if it is absent. The plan has the copy that applies.</summary>
    public PersonPrivacy? PersonPrivacy { get; init; }

    /// <summary>The kind that the run's record states.</summary>
    public abstract RunKind Kind { get; }

    /// <summary>Whether the run's result is a model.</summary>
    public virtual bool TrainsModel => false;

    /// <summary>Whether the settings demand that the same sites are in every sum.</summary>
    public virtual bool HasFixedSites => false;

    /// <summary>The sites without which the run cannot begin; empty if any sites will do.</summary>
    public virtual IReadOnlyList<string> RequiredSites => [];

    /// <summary>The options to which the rules of steering apply.</summary>
    public virtual RunOptions SteeredRun => Run;

    /// <summary>Whether the run uses secure aggregation if it begins with this many sites.</summary>
    public virtual bool IsMaskedWith(int sites) => Run.Encryption is not null;

    /// <summary>Whether the file leaves secure aggregation unset, so that the number of sites decides.</summary>
    public virtual bool LeavesMasksOpen => false;

    /// <summary>Whether <c>run.sites</c> has an effect.</summary>
    public virtual bool CanNameSites => false;

    /// <summary>Whether <c>run.shift-min</c> has an effect.</summary>
    public virtual bool CanHaveShifts => Run.SelectsAll;

    /// <summary>Whether <c>training.automatic</c> has an effect.</summary>
    public virtual bool CanBeAutomatic => Run.Versions is null && !DrawsUpdates;

    /// <summary>Whether a setting that this kind of run ignores is an error, and not only a warning.</summary>
    public virtual bool RefusesIgnored => false;

    /// <summary>Explains why this kind of run ignores a setting, or returns null if the setting may have an effect.</summary>
    public virtual string? ExplainIgnored(string path) => null;

    /// <summary>Returns the error of a command that only trains in rounds, if the run is of another kind.</summary>
    public virtual HoconException RefuseAsTraining(ConfigSection root) =>
        root.Error("name", "this command is for runs that train a model in rounds, and this run is of another kind.");

    /// <summary>Returns the model in <c>model.from</c> in the form in which a store keeps it for this kind of run.</summary>
    public virtual TensorFile PackModel(StartingModel from) => from.Open().Stored;

    /// <summary>Writes these options again; null if they have only the general settings. This is not a setting.</summary>
    public ISettingsWriter? Writer { get; init; }

    /// <summary>Null if the run needs no restart to continue with fewer sites, because its quorum can be lowered.</summary>
    public virtual RestartTerms? Restart => null;

    /// <summary>The analysis methods installed in this process. This is not a setting.</summary>
    public MethodCatalogue Methods { get; init; } = MethodCatalogue.BuiltIn;

    public TrainerOptions Trainer { get; init; } = new();

    /// <summary>
    /// The protections of the run that a site's client trains for; null if <see cref="Run"/> states them. This is not a setting.
    /// </summary>
    public ProtectionOffer? Protection { get; init; }

    /// <summary>The site that this process trains for, or null if it trains for all sites.</summary>
    public LocalSite? Site { get; init; }

    /// <summary>
    /// The training settings that the file sets explicitly, even if it sets them to their default values. The names are those
    /// used in a training task.
    /// </summary>
    public IReadOnlyList<string> StatedTraining { get; init; } = [];

    public DataOptions Data { get; init; } = new();

    /// <summary>The sources of examples that are installed in this process, besides the general ones.</summary>
    public IReadOnlyList<IExampleSource> Sources { get; init; } = [];

    public PartitionOptions Partition { get; init; } = new();

    public ClientOptions Clients { get; init; } = new();

    public ExportOptions Export { get; init; } = new();

    public int Threads { get; init; }

    /// <summary>
    /// The disclosure threshold for totals in a run that sums statistics or scores: the highest <c>node.policy.cell-min</c> of
    /// its sites.
    /// </summary>
    public int CellMin { get; init; } = CellMinDefault;

    /// <summary>The number of threads to use on this machine; at least 1.</summary>
    public int ThreadCount => Threads == 0 ? Environment.ProcessorCount : Threads;

    /// <summary>The kind of trainer that the run's tasks require. Each node announces its own trainer kind.</summary>
    public string TrainerKind
    {
        get => field ?? (DrawsUpdates ? "synthetic" : !Model.IsOfProcess ? "managed" : Model.HasScriptInputs ? ScriptKind : ProcessKind);
        init;
    }

    public bool DrawsUpdates => SyntheticTraining || Model.Kind == ModelKind.None;

    /// <summary>
    /// Whether the sites negotiate a schema. This requires that the sites hold the data, and that the run's schema lacks
    /// something. Runs with differential privacy never negotiate, because the column sums would violate the guarantee.
    /// </summary>
    public bool SitesAgreeOnColumns =>
        this is { Data.Source: DataSource.Declared, DrawsUpdates: false, Run: { Privacy: null, Local.ExamplePrivacy: null } }
        && Data.Schema is null or { IsScaled: false } or { IsUncounted: true };
}
