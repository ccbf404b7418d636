namespace FedActors.Configuration.Tabular;

/// <summary>Registers the settings of tables, studies and the sites' governance.</summary>
internal sealed class TabularSettings : ISettingsModule
{
    /// <summary>The reader of the product's programs, commands and libraries.</summary>
    public static FederationReader Reader { get; } = new(new TabularSettings(), [new StudyKindSettings()]);

    public SettingSection<FederationOptions> RunSection => new SettingSection<FederationOptions>()
        .Several(AnalysisAssembly.Read, (_, _) => [], () => [AnalysisAssembly.Entry]).In(Scopes.Everywhere)
        .With(ValidationSettings.Section, o => o, (_, v) => v);

    public SettingSection<ModelOptions> ModelSection => new SettingSection<ModelOptions>()
        .With(AutoSettings.Section, o => o, (_, v) => v)
        .With(TreeSettings.Section, o => o, (_, v) => v);

    public SettingSection<NodeOptions> NodeSection => new SettingSection<NodeOptions>()
        .With(DataSetSettings.Rules, o => o.Rules)
        .Several(DataSetSettings.Read, (_, _) => [], () => [DataSetSettings.Entry]);

    public IReadOnlyList<IExampleSource> Sources => TableSource.All;

    public FederationOptions ChooseDefaults(ConfigSection root) => TableTraining.Usual(root);

    public FederationOptions ChooseEarlierDefaults(ConfigSection root) => TableTraining.EarlierForSeed(root);

    public FederationOptions CompleteStated(ConfigSection root, FederationOptions stated)
    {
        stated = ColumnRoles.FillRun(stated);

        // A node's file may include a study, and any file may list the unset settings of analyses.
        _ = StudyReader.Read(root, stated);
        return stated;
    }

    public TrainingOptions CompleteTraining(ConfigSection root, TrainingOptions training)
    {
        training = RunSplit.NoteEarlier(training);
        ScoreRun.RequireRounds(root, training);
        return DropTableDefaults(training);
    }

    public FederationOptions RestoreDefaults(FederationOptions run, RegisteredRun known) => TableTraining.AsBegun(run, known);

    public FederationOptions FitDefaults(FederationOptions run, FederationOptions site) =>
        site.Data.IsTable ? run : TableTraining.WithoutTables(run);

    public TrainingOptions ReduceForNode(TrainingOptions stated, FederationOptions usual) =>
        DropTableDefaults(DropStudy(stated, usual));

    public NodeOptions CompleteNode(ConfigSection root, NodeOptions node)
    {
        if (!root.IsLocal || !root.HasValue("node.kit"))
        {
            return node;
        }

        // A mistake in the file stops the node here, and later only the run.
        string columns = Path.Combine(node.Kit, KitColumns.FileName);
        node = node with { ApplyColumns = data => KitColumns.Apply(columns, data) };
        _ = node.WithDataSet(null);
        return node;
    }

    public void CheckSeed(ConfigSection root)
    {
        if (root.HasValue("data.sql.query"))
        {
            throw root.Error("data.sql.query", SqlSettings.OnlyAtSites);
        }
    }

    public IEnumerable<IneffectiveSetting> ListIneffective(ConfigSection root, FederationOptions run) =>
        ColumnRoles.ListIneffective(root, run);

    private static TrainingOptions DropStudy(TrainingOptions options, FederationOptions usual)
    {
        options = options with { PersonPrivacy = null, Validation = null };
        return options.Model.IsTrainedInRounds ? options : options with
        {
            Model = usual.Model,
            Run = options.Run with { BestBy = null, BestDirection = null, Patience = 0, Target = null, Local = usual.Run.Local },
        };
    }

    private static TrainingOptions DropTableDefaults(TrainingOptions options) =>
        options is { SyntheticTraining: true } or { Data.Schema.Picture: not null }
            ? TableTraining.WithoutTables(options)
            : options;
}
