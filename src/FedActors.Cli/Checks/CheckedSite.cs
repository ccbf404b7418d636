namespace FedActors.Cli.Checks;

/// <summary>The site that <c>fedactors check</c> tests: its data and script, combined with the run's settings.</summary>
internal sealed record CheckedSite(FederationOptions Options) : IDisposable
{
    /// <summary>
    /// The node's options for the chosen data set, or null if a run file is being checked instead of a node's configuration.
    /// </summary>
    public NodeOptions? Node { get; private init; }

    /// <summary>The run file given with <c>--run</c>, or null.</summary>
    public FederationOptions? Run { get; private init; }

    private SiteRows? Rows { get; init; }

    public static CheckedSite Read(string file, string[] settings, string? runFile, string? dataSet)
    {
        ConfigSection root = ConfigurationLoader.Load(ConfigurationFile.Require(file), settings);
        if (root.HasValue("node"))
        {
            NodeOptions node = TabularSettings.Reader.ReadNode(root);
            SettingWarnings.Report(node.Ineffective, Terminal.Errors);
            FederationOptions? run = runFile is null ? null
                : TabularSettings.Reader.ReadAlone(
                    ConfigurationLoader.Load(ConfigurationFile.Require(runFile), []), node.Federation.Strategy.Catalogue);
            return Of(node, run, dataSet ?? run?.Data.RequestForSites.Set);
        }

        if (runFile is not null || dataSet is not null)
        {
            throw new UsageException($"--run and --data-set require a node's configuration, but {file} has no node section. "
                + "Remove these options.");
        }

        FederationOptions options = SettingWarnings.Read(TabularSettings.Reader, SettingPlace.AnyFile, root, Terminal.Errors);
        return options is { Data.Source: DataSource.Declared, DrawsUpdates: false }
            ? throw new UsageException($"{file} has data.source = declared, so the data is held by the sites. Run the check at "
                + $"a site: {CommandText.Of("check", "node.conf", "--run", file)}")
            : new CheckedSite(options with { Threads = 1 });
    }

    /// <summary>
    /// Chooses the data partition to check. The default is the largest partition, because it takes the longest to train on.
    /// </summary>
    public ClientId Choose(int? given, FederatedTask task)
    {
        if (Options.Site is { Centre: var own } && given is not null && given != own)
        {
            throw new UsageException($"--site is {given}, but this node holds part {own} of the data. Remove --site, or "
                + "change node.centre with --set.");
        }

        int part = given ?? Node?.Centre
            ?? Enumerable.Range(0, Math.Min(task.Centres, CentresSummary.RowsMax)).MaxBy(each => task.ExamplesOf(new ClientId(each)));
        return part >= 0 && part < task.Centres ? new ClientId(part)
            : throw new UsageException($"site {part} does not exist: data.centres is {task.Centres}, and sites are numbered "
                + "from 0.");
    }

    public void Dispose() => Rows?.Dispose();

    /// <summary>
    /// Combines the node's configuration with the run file, in the same way that a node applies the run description it
    /// receives.
    /// </summary>
    private static CheckedSite Of(NodeOptions all, FederationOptions? run, string? dataSet)
    {
        NodeOptions node = all.WithDataSet(dataSet) ?? throw new UsageException(
            $"the node has no {(dataSet is null ? "default data set" : $"data set {dataSet}")}. Use --data-set to select an "
            + "entry of node.data-sets (available: "
            + $"{string.Join(", ", all.DataSets.Select(set => set.Name).DefaultIfEmpty("none"))}).");
        FederationOptions own = node.Federation with { Threads = 1, Protection = run is null ? ProtectionOffer.NoUpdates : null };
        if (node.Centre is not null || own.Data.Centres == 1)
        {
            string? name = File.Exists(Path.Combine(node.Kit, SiteKit.CertificateFile)) ? SiteKit.Load(node.Kit).Identity.Name : null;
            own = own with { Site = new LocalSite(node.Centre ?? 0, name, IsTrial: false) };
        }

        bool followsRun = node.Centre is null && Scopes.FollowsRun(own);
        SiteRows? rows = followsRun && own.Data.IsTable ? SiteRows.Open(own.Data, run?.Data.RequestForSites ?? DataRequest.None) : null;
        own = own with { Data = rows?.Data ?? own.Data };
        if (run is not null)
        {
            run = own.Data.IsTable ? run : TableTraining.WithoutTables(run);
            ModelOptions model = followsRun ? ModelTerms.Of(run.Model).Over(own.Model) : own.Model;
            own = own with
            {
                Name = run.Name,
                Run = run.Run,
                Strategy = run.Strategy with { Catalogue = own.Strategy.Catalogue },
                Model = model.IsOfSiteCode ? ScriptInputs.Over(ScriptInputs.Of(run.Model), model) : model,
                Data = own.Data with
                {
                    AgreedSchema = followsRun && run.Data.Schema is { IsScaled: true } schema ? schema : null,
                    ColumnOrder = run.Data.ColumnOrder.Count > 0 ? run.Data.ColumnOrder : own.Data.ColumnOrder,
                },
            };
        }

        return new CheckedSite(own) { Node = node, Run = run, Rows = rows };
    }
}
