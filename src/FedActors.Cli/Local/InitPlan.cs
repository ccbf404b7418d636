namespace FedActors.Cli.Local;

/// <summary>The run and node settings that <c>fedactors init</c> will write, validated in memory.</summary>
internal sealed class InitPlan
{
    /// <summary>
    /// The name of the table file in a site's kit. The site reads this file if the command line does not specify a table for
    /// the site.
    /// </summary>
    public const string DefaultTable = "data.csv";

    private static readonly string[] NodePrefixes = ["node.", "data.csv.", "trainer."];


    private readonly bool _statesParts;
    private readonly string? _runFile;
    private readonly string[] _defaults;
    private string[] _runSettings;

    /// <param name="name">The run's name, used unless the run file or a setting specifies another name.</param>
    /// <param name="runFile">The user's own run file, or null.</param>
    /// <param name="settings">The settings of the run and of the nodes, as <c>path=value</c>.</param>
    public InitPlan(
        string name, IReadOnlyList<InitSite> sites, string? runFile, OwnNetwork? network, IReadOnlyList<string> settings)
    {
        (Sites, _runFile, Network) = (sites, runFile, network);
        ILookup<bool, string> isOfNode = settings.ToLookup(setting => IsOfNode(setting, HasImages));
        (NodeSettings, _runSettings) = ([.. isOfNode[true]], [.. isOfNode[false]]);
        string[] model = ChooseModelOfFile();
        ConfigSection stated = Parse(model);
        UsesSiteData = NeedsSiteData(stated);
        _statesParts = stated.HasValue("data.centres");
        _defaults = [.. model, .. RunDefaults.KeepUnstated(stated, Defaults(stated, name))];
        _defaults = [.. _defaults, .. RunDefaults.KeepUnstated(stated, Training(stated))];
        _defaults = [.. _defaults, .. OfApp(stated)];
        if (_runFile is not null && UsesSiteData)
        {
            // The time column is not drafted, because it would override one that the user's file names later.
            string[] asking = RunDefaults.AskAboutSeries(TabularSettings.Reader, more => Parse([.. _defaults, .. more]));
            _defaults = [.. _defaults, .. asking];
        }

        ConfigSection root = Parse(_defaults);
        Run = TabularSettings.Reader.ReadAlone(root);
        SettingWarnings.Report(
            IneffectiveSettings.In(NodesIncludeRun ? SettingPlace.AnyFile : SettingPlace.Start, root, Run), Terminal.Errors);
        RequireSites();
        if (HasImages)
        {
            NodeSettings = [.. NodeSettings, .. InitImages.SizeSetting(this)];
        }
    }

    public IReadOnlyList<InitSite> Sites { get; private set; }

    public bool HasImages => Sites[0].HasImages;

    /// <summary>The network that <c>--model</c> names, or null.</summary>
    public OwnNetwork? Network { get; }

    /// <summary>The settings that go into every node.conf.</summary>
    public IReadOnlyList<string> NodeSettings { get; }

    /// <summary>
    /// Whether each site reads its own table or images. If false, the run file's data set is partitioned among the sites.
    /// </summary>
    public bool UsesSiteData { get; }

    /// <summary>The lowest quorum that the sites' policies accept.</summary>
    public int QuorumMin => ConfigurationLoader.Parse("", "--set", NodeSettings).Int("node.policy.cohort-min", 1);

    public FederationOptions Run { get; private set; }

    /// <summary>The column that <c>init</c>, and not the user, has made the person; otherwise null.</summary>
    public string? DraftedPerson { get; private set; }

    /// <summary>The column that <c>init</c>, and not the user, has made the time; otherwise null.</summary>
    public string? DraftedTime { get; private set; }

    /// <inheritdoc cref="SharedValues.Rosters"/>
    public IReadOnlyList<string> Rosters { get; private set; } = [];

    /// <summary>The table by which the run and the sites read; null if no site has given a table.</summary>
    public ColumnTable? Columns { get; private set; }

    /// <summary>
    /// Whether the first run brings its script, so that the sites stay free for other models. Other code is installed at the
    /// sites: it reads files beside itself, or earlier releases installed it.
    /// </summary>
    public bool SendsCode => Network is { Kind: ModelKind.Python } && UsesSiteData;

    /// <summary>
    /// Whether the code makes the initial model, or completes the pretrained base in <c>model.from</c>. An earlier run's model
    /// stays as it is, because it records its columns.
    /// </summary>
    public bool MakesFirstModel => Run.Model.From is null
        || (Run is { Data.Schema: null, Run.RoundsMax: > 0 } && (SendsCode || !Run.Model.IsOfScript)
            && (!UsesSiteData || Sites.All(site => site.File is not null)));

    /// <summary>Whether the seed node starts the run. If not, the run file is only an example.</summary>
    public bool HasRun { get; init; } = true;

    /// <summary>What <see cref="InitCosts"/> says about the run, once the sites have agreed.</summary>
    public IReadOnlyList<string> Costs { get; set; } = [];

    /// <summary>
    /// Whether the nodes need the run file, which is the case if it describes their data or names their script or network.
    /// </summary>
    public bool NodesIncludeRun => !AwaitsCode && (!UsesSiteData || (Run.Model.IsKnownToSites && Network is null));

    /// <summary>Whether the sites have only files that the code of later runs loads.</summary>
    public bool AwaitsCode => Run is { Data.Source: DataSource.None, Model: { Kind: ModelKind.Module, CodeFile: null } };

    /// <summary>Whether each site trains on its part of one data set. Sites that await code do so only on request.</summary>
    public bool DividesData => !UsesSiteData && (!AwaitsCode || _statesParts);

    /// <summary>Whether a value of <c>--set</c> belongs in the sites' node.conf.</summary>
    public static bool IsOfNode(string setting, bool hasImages) => NodePrefixes.Concat(hasImages ? ["data.pictures."] : [])
        .Any(prefix => setting.StartsWith(prefix, StringComparison.Ordinal));

    /// <inheritdoc cref="DefaultModel.Choose" path="/summary"/>
    public static RunJob ChooseModel(RunJob job, IReadOnlyList<InitSite> sites)
    {
        ILookup<bool, string> isOfNode = job.CollectOverrides().Settings.ToLookup(each => IsOfNode(each, hasImages: false));
        RunJob chosen = DefaultModel.Choose(job, TabularSettings.Reader, [.. isOfNode[false]], sites.Count);
        bool IsAllowed() => AutoPermission.IsGrantedBy(ReadNode(sites[0], isOfNode[true]).Rules);
        return chosen != job && IsAllowed() ? DefaultModel.Mark(chosen) : job;
    }

    /// <summary>
    /// Lets a model be tested on the latest rows if all tables are a series by the same column of dates, and the user has not
    /// stated a time column or none. Returns whether it has done so.
    /// </summary>
    public bool DraftTimeColumn(InitTable?[] tables)
    {
        if (_runFile is not null || SeriesAgreement.FindDates(tables.Select(table => table?.Description)) is not { } column
            || !RunDefaults.LeavesTimeOpen(TabularSettings.Reader, added => Parse([.. _defaults, .. added])))
        {
            return false;
        }

        Add($"data.time-column={HoconText.Quoted(column)}");
        DraftedTime = column;
        return true;
    }

    /// <summary>Adds a setting of the run that follows from the sites' data, as <c>path=value</c>.</summary>
    public void Add(string setting)
    {
        _runSettings = [.. _runSettings, setting];
        Run = TabularSettings.Reader.ReadAlone(Parse(_defaults));
    }

    /// <summary>Gives each site what the comparison of all files shows about its columns.</summary>
    public InitEvidence ShareEvidence()
    {
        var evidence = new InitEvidence(Run, Sites, NodeOf, NodeSettings);
        (Sites, DraftedPerson, Rosters) = (evidence.Inform(), evidence.Person, evidence.Rosters);
        return evidence;
    }

    public void ReadBy(ColumnTable columns)
    {
        Columns = columns.Entries is [] ? null : columns;
        Run = TabularSettings.Reader.ReadAlone(Parse(_defaults));
    }

    /// <summary>Returns the text of run.conf for the given directory.</summary>
    public string RunText(string directory) =>
        "# The first run of this federation. `fedactors settings` explains every setting.\n# A run that has begun keeps its "
        + "settings. To try different settings, also change the run's name.\n"
        + HoconText.Lines(_defaults)
        + (_runFile is null ? "" : $"include required({HoconText.PathFrom(directory, _runFile)})\n")
        + HoconText.Lines([.. Network?.ListSettings(directory) ?? [], .. _runSettings])
        + (Columns is null ? "" : $"# The kind and role of each column.\ninclude {HoconText.Quoted(KitColumns.FileName)}\n");

    /// <summary>Returns the lines that describe a site's data and policy in the given kit's node.conf.</summary>
    public string NodeText(InitSite site, string kit) =>
        (!UsesSiteData ? "" : $"\n# This site's {(HasImages ? "image folder" : "table")}. "
            + "`fedactors data show FILE` shows how it is read.\n"
            + DataText(site, site.File is { } file ? HoconText.PathFrom(kit, file) : DefaultTable, NodesIncludeRun)
            + (site.File is null || HasImages ? "" : InitAllowances.ComparedSetting))
        + (!AwaitsCode ? "" : "\n# This site has no table. A run's code loads the files that trainer.sandbox.files lists.\n"
            + "data.source = none\n")
        + "\n# By default this site takes part in every run, and discloses no statistic that is based on fewer than five "
        + "rows.\n# To approve each run by hand, remove the # from the next line. `fedactors settings node.policy` lists all "
        + "rules.\n# node.policy.approval = manual\n"
        + "# Masked analyses count those rows over all sites, which trusts the seed node. \"site\" counts them here.\n"
        + "node.policy.cell-min-scope = all-sites\n"
        + HoconText.Lines([.. site.Settings, .. NodeSettings])
        + "# Runs may compute their own conditions and derived columns, unless these single out a few rows.\n"
        + "node.policy.permissions += expressions\n"
        + (WritesConsent(site) ? ConsentNotice.Settings : "")
        + (AllowsUnmasked(site) ? UnmaskedNotice.Settings : "");

    /// <summary>The person who holds a site's data also holds the seed node, unless their settings demand masks.</summary>
    public bool AllowsUnmasked(InitSite site) => (UsesSiteData || Run.Data.Source == DataSource.None)
        && NodeOf(site).Rules.Policy is not { EncryptionRequired: true };

    /// <summary>The person who holds a site's table consents for it, unless their settings ask for more protection.</summary>
    public bool WritesConsent(InitSite site) => site.File is not null
        && NodeOf(site).Rules is { RequiresPrivacy: false, Policy: not { EncryptionRequired: true } } rules
        && SiteConsent.Read(rules).SitesMin == 1;

    /// <summary>Returns a site's data settings and policy as its node will read them.</summary>
    public NodeOptions NodeOf(InitSite site) => ReadBy(ReadNode(site, NodeSettings, NodesIncludeRun), Columns);

    /// <summary>Returns a node's options as if its kit had this table of columns.</summary>
    public static NodeOptions ReadBy(NodeOptions node, ColumnTable? columns)
    {
        if (columns is null)
        {
            return node;
        }

        ConfigSection data = ConfigurationLoader.Parse("", KitColumns.FileName, []).Section("data");
        FederationOptions own = node.Federation;
        return node with { Federation = own with { Data = ColumnRoles.FillSite(data, own.Data, columns) } };
    }

    /// <inheritdoc cref="NodeOf"/>
    public static NodeOptions ReadNode(InitSite site, IEnumerable<string> settings, bool includesRun = false)
    {
        NodeOptions node = TabularSettings.Reader.ReadNode(ConfigurationLoader.Parse(
            $"node.seeds = [\"{LocalFederation.AddressOf(LocalFederation.DefaultPort)}\"]\n"
                + DataText(site, HoconText.Quoted(site.File ?? DefaultTable), includesRun),
            "node.conf", [.. site.Settings, .. settings]));
        return node with { Federation = node.Federation with { Data = node.Federation.Data.GuardLists(PublicColumn.FindNone) } };
    }

    /// <summary>Returns a node's data settings, given the quoted path of its table or image folder.</summary>
    private static string DataText(InitSite site, string path, bool includesRun) =>
        $"data {{ source = {(site.HasImages ? "pictures, pictures.directory" : "csv, csv.file")} = {path}"
        + $"{(includesRun ? ", centres = 1" : "")} }}\n";

    private ConfigSection Parse(string[] defaults) => ConfigurationLoader.Parse(
        HoconText.Lines(defaults)
            + (_runFile is null ? "" : $"include required({HoconText.Quoted(Path.GetFullPath(_runFile))})\n")
            + (Columns is null ? "" : ColumnTableText.FormatFile(Columns)),
        LocalFederation.RunFileName,
        [.. Network?.ListSettings(".") ?? [], .. _runSettings]);

    /// <summary>It stands among the defaults, so that a model which the user's file names later overrides it.</summary>
    private string[] ChooseModelOfFile()
    {
        if (_runFile is null || HasImages || Sites.Any(site => site.File is null))
        {
            return [];
        }

        string[] model =
            DefaultModel.ChooseForFile(TabularSettings.Reader, _runFile, _runSettings, SettingPlace.Start, Sites.Count);
        return model is [] || AutoPermission.IsGrantedBy(ReadNode(Sites[0], NodeSettings).Rules) ? model : [];
    }

    private bool NeedsSiteData(ConfigSection stated)
    {
        string? source = stated.HasValue("data.source") ? stated.Section("data").String("source", "") : null;
        bool hasFiles = Sites.Any(site => site.File is not null), isStudy = StudyRun.IsIn(stated);
        bool hasOwnData =
            source is not (null or "declared") || stated.HasValue("data.csv.file") || stated.HasValue("data.csv.files");
        if (hasFiles && source == "none" && Network is { } network)
        {
            throw new UsageException(network.IsAdapted
                ? $"{network.File} loads its own data. Give only the sites' names, without files."
                : $"add --label COLUMN to train on the sites' tables. If {network.File} loads its own data, give only names.");
        }

        if (hasOwnData && (hasFiles || isStudy))
        {
            throw new UsageException($"{_runFile ?? "--set"} specifies a data source for the run, but in this federation each "
                + "site has its own table. Remove data.source and data.csv from the run's settings, and give the tables as "
                + "SITE=FILE.");
        }

        if (HasImages && ((isStudy && stated.String("model.kind", "") != "cnn") || stated.HasValue("data.label")))
        {
            throw new UsageException("analyses, trees and data.label need tables, but the sites have image folders. Use --model "
                + "cnn, or give the tables as SITE=FILE.");
        }

        if (HasImages && stated.HasValue("data.pictures"))
        {
            throw new UsageException($"{_runFile ?? "--set"} specifies data.pictures for the run, but each site reads its own "
                + "images. Pass each of these settings as --set data.pictures.NAME=VALUE instead.");
        }

        if (hasFiles && !HasImages && !isStudy && _runFile is null && !stated.HasValue("data.label"))
        {
            throw new UsageException(
                "choose what to compute: --label COLUMN trains a model, --analysis KIND computes statistics, "
                + "and --run FILE.conf uses your own run file. "
                + $"{CommandText.Of("data", "show", Sites.First(site => site.File is not null).File!)} lists the columns.");
        }

        return !hasOwnData && (hasFiles || isStudy || source is not null || stated.HasValue("data.label"));
    }

    private string[] Defaults(ConfigSection stated, string name)
    {
        string[] names = [.. Sites.Select(site => site.Name)];
        string[] settings =
        [
            $"name={HoconText.Quoted(name)}",
            .. RunDefaults.ChooseForSites(TabularSettings.Reader, stated, names, names.Length, QuorumMin, UsesSiteData),
        ];
        bool hasNoData = !UsesSiteData && _runFile is null && !stated.HasValue("data.source");
        return hasNoData ? [.. settings, .. RunDefaults.ChooseGeneratedData(stated)] : settings;
    }

    /// <summary>A user's own run file has the defaults of the settings reader alone.</summary>
    private string[] Training(ConfigSection stated) => _runFile is not null ? []
        : RunDefaults.ChooseTraining(
            TabularSettings.Reader, setting => Parse([.. _defaults, setting]),
            isGenerated: !UsesSiteData && !stated.HasValue("data.source"));

    private string[] OfApp(ConfigSection stated)
    {
        if (Network is not { Kind: ModelKind.Flower })
        {
            return [];
        }

        TrainerOptions trainer = ReadNode(Sites[0], NodeSettings).Federation.Trainer;
        FederationOptions run = TabularSettings.Reader.ReadAlone(Parse(_defaults)) with { Trainer = trainer };
        return RunDefaults.ChooseForApp(stated.HasValue, run);
    }

    /// <summary>Rejects a run that would wait indefinitely for more sites or leave some data partitions unused.</summary>
    private void RequireSites()
    {
        string count = Figures.Count(Sites.Count, "site");
        if (Run.Run.Sites.Except(Sites.Select(site => site.Name)).FirstOrDefault() is { } absent)
        {
            throw new UsageException(
                $"run.sites names {absent}, which is not among the sites. Add the site, or change run.sites.");
        }

        if (!UsesSiteData && Run.Data.Centres != Sites.Count)
        {
            throw new UsageException(
                $"the run divides its data among {Run.Data.Centres} sites (data.centres), but the federation has {count}. "
                + $"Specify {Run.Data.Centres} sites, or add --set data.centres={Sites.Count}.");
        }

        if (Math.Max(Run.Run.FirstMembers, Run.Run.UploadsMin) is var needed && needed > Sites.Count)
        {
            throw new UsageException($"the run needs {needed} sites (run.members-min, run.uploads-min), but the federation has "
                + $"{count}. Add sites, or lower these settings with --set.");
        }
    }
}
