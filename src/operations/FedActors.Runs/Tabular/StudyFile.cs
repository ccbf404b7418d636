using System.Text.RegularExpressions;
using FedActors.Analyses.SiteModels;

namespace FedActors.Runs.Tabular;

/// <summary>
/// A single-process analysis run with its tables loaded. Errors found in the tables are attributed to a line of the run file.
/// </summary>
internal sealed class StudyFile : IDisposable
{
    private readonly SiteKits _kits;
    private readonly int _regions;
    private StudyMember[] _sites;
    private ColumnTable? _columns;

    /// <param name="place">Where the run executes, which decides the settings that have no effect.</param>
    /// <exception cref="MalformedInputException">A table cannot be read, or too few sites accept the run.</exception>
    public StudyFile(
        ConfigSection root, ScenarioOverrides changes, SettingPlace place, MessageSink messages, bool resumes = false)
    {
        Root = root;
        StudyOptions options = StudyRun.ReadLocal(root, changes.Sites);
        options = options with { Threads = changes.Threads ?? options.Threads };
        HostSettings.RejectUnknown(root);
        SettingFile? simulator = place == SettingPlace.Simulate ? ScenarioSettings.Reference : null;
        SettingWarnings.Report(IneffectiveSettings.In(place, root, options, simulator), messages, beginsRun: !resumes);
        RequireListedSites(root, options);
        Needs = StudyNeeds.Of(options.Plan, options.Methods);
        _regions = simulator is null ? 0 : Math.Max(0, root.Int("cluster.regions", 0));
        _kits = new SiteKits(changes.Ledgers, messages);
        _columns = options.Data.Request.Table;
        LocalTables? tables = ReadTables(options, changes.DataDirectory);
        int count = tables?.Sites.Count ?? options.Rehearsed.Count;
        Options = options with { Data = options.Data with { Centres = count }, Run = options.Run with { Population = count } };
        int needed = Math.Max(options.Run.Sites.Count, Math.Max(options.Run.FirstMembers, options.Run.UploadsMin));
        StudyMember[] Open() => tables is null ? Review(needed) : StudyMember.FromTables(Options, Describe(needed), tables);
        _sites = Open();

        // A region does not pass kinds on to its sites.
        if (_regions == 0 && KindAgreement.Settle(Options, _columns, Accepting.Select(site => site.Table)) is { } settled)
        {
            KindAgreement.Describe(_columns, settled).ToList().ForEach(messages.Inform);
            _columns = settled;
            _kits.Release();
            tables = ReadTables(options, changes.DataDirectory);
            _sites = Open();
        }

        messages.WarnAll(DeclinedSites.Describe(_sites.Select(site => site.Part)));

        // Only the simulator has faults, which name sites by number.
        _sites = place == SettingPlace.Simulate ? _sites : [.. Accepting];
        bool hasGroups = Accepting.All(site => site.Read?.Groups is not null || site.Table.Privacy is { HasGroups: true });
        IEnumerable<string> notes = tables?.Notes ?? _sites.SelectMany(site => site.Notes);
        notes = notes.Concat((tables?.Warnings ?? RowWarnings.Join(_sites.Select(site => site.Warnings))).ToNotes());
        notes.Concat(RunSplit.DescribeAssumption(options, hasGroups)).ToList().ForEach(messages.Inform);
        if (count == 1 && options.Data.Csv is { Files: [], Table.Key: null } && !root.HasValue("data.centres"))
        {
            messages.Inform(
                "  all rows belong to one site; to divide them among sites, set data.csv.key = COLUMN or data.centres = N");
        }
    }

    public ConfigSection Root { get; }

    /// <summary>The run's options, with the number of sites taken from the tables.</summary>
    public StudyOptions Options { get; private set; }

    public AnalysisNeeds Needs { get; }

    /// <summary>The names of the sites, by number.</summary>
    public List<string> SiteNames => [.. _sites.Select(site => site.Name)];

    public string[] Declining => [.. _sites.Where(site => !site.Accepts).Select(site => site.Name)];

    /// <summary>The sites that accept the run, and have enough rows for their threshold.</summary>
    public string[] Contributing => [.. Accepting.Where(site => site.Table.IdleConsent is null).Select(site => site.Name)];

    /// <summary>Whether the sites, or their regions, use secure aggregation.</summary>
    public bool IsMasked => ChooseMasks().Run.Encryption is not null;

    private IEnumerable<StudyMember> Accepting => _sites.Where(site => site.Accepts);

    /// <summary>Returns each site's rows in its table; empty for images.</summary>
    public IReadOnlyList<OwnRows> ListRows(Study study) =>
    [
        .. from site in _sites
           where site.ListRows is not null
           select site.Read is { } table ? site.ListRows!().FollowSplit(table, study) : site.ListRows!(),
    ];

    public long CountRows(int site) => _sites[site].Rows;

    /// <inheritdoc cref="StudyDescription.CountWithOneClass"/>
    public int CountWithOneClass(IEnumerable<ClientId> sites) =>
        new StudyAgreement(Options, IsMasked).CountWithOneClass(sites.Select(site => _sites[site.Value].Table));

    /// <summary>Decides whether to use secure aggregation, and negotiates a common set of columns among the sites.</summary>
    public StudyRehearsal Agree(LateSites? late = null)
    {
        (int count, int regions) = (Options.Data.Centres, _regions);
        Options = ChooseMasks();
        if (IsMasked && regions == 0 && count < SecAggSetting.CohortMin)
        {
            throw Root.Error("aggregation.encryption", $"secure aggregation needs {SecAggSetting.CohortMin} or more sites, but "
                + $"the data covers only {count}. With so few sites, a site's values could be derived from the sum. Remove the "
                + "setting, or add a site.");
        }

        // A run that begins without some of the expected sites promises fewer, so the sites decide again.
        if (late is { WereExpected: true } && _sites.Any(site => !site.Part.IsOpen))
        {
            _kits.Release();
            _sites = Review(Accepting.Count() - late.Sites.Count);
        }

        string NameRegion(int site)
        {
            string number = $"{RegionSplit.RegionOf(site, count, regions) + 1}";
            return $"region-{number.PadLeft($"{regions}".Length, '0')}";
        }

        try
        {
            return new StudyRehearsal(Options, Needs, _sites, regions == 0 ? null : NameRegion, late);
        }
        catch (AnalysisFailedException error)
        {
            throw Place(error.Analysis, error.Cause);
        }
        catch (AgreementException error) when (error.Setting is { } setting)
        {
            ConfigSection[] sections =
            [
                Root.Section(StudySettings.One), Root.Section("model.trees"),
                .. Options.Plan.Analyses.Select(each => StudyReader.SectionOf(Root, each.Name)),
            ];
            throw sections.First(section => section.HasValue(setting)).Error(setting, error.Message);
        }
        catch (AgreementException error)
        {
            throw new MalformedInputException("the sites' tables", error.Message);
        }
    }

    /// <summary>Returns a failure's message with the file and line, or null if no setting is at fault.</summary>
    public string? Locate(AnalysisFailedException failure)
    {
        bool namesSetting = failure.Cause.Setting is { } setting && Options.Plan.Analyses
            .Any(analysis => analysis.Name == failure.Analysis && analysis.Settings.ContainsKey(setting));
        return namesSetting ? Place(failure.Analysis, failure.Cause).Message : null;
    }

    public void Dispose() => _kits.Dispose();

    /// <returns>Null if the sites read their own tables.</returns>
    private LocalTables? ReadTables(StudyOptions options, string? directory)
    {
        options = options with { Data = options.Data with { Request = options.Data.Request with { Table = _columns } } };
        return options.ReadsSiteData ? null
            : Locate(options, () => LocalTables.Read(options, Needs, CountSites(options), directory));
    }

    private StudyOptions ChooseMasks()
    {
        int count = Options.Data.Centres;
        return Options.ForStudyOf(_regions == 0 ? count : Math.Min(_regions, count / _regions));
    }

    private RunDescription Describe(int sites) => RunDescription.OfStudy(
        ChooseMasks() with { MasksByDefault = false }, IsMasked ? Math.Max(sites, SecAggSetting.CohortMin) : sites)
        .ReadBy(_columns);

    /// <summary>Lets the real sites decide on a run among this many. A folder lacks the kits of regions.</summary>
    private StudyMember[] Review(int promised)
    {
        RunDescription run = Describe(promised);
        StudyMember Open(RehearsedSite site) => site.Kit is null || _regions > 0
            ? StudyMember.FromProgram(Options, Needs, run, site)
            : StudyMember.FromKit(Options, Needs, run, site, _kits);
        return Locate(Options, () =>
        {
            StudyMember[] sites = [.. Options.Rehearsed.OrderBy(site => site.Name, StringComparer.Ordinal).Select(Open)];
            OwnValues.Compare(sites.Where(site => site.Accepts).Select(site => site.Part));

            // A column that no site has is a mistake in the run file.
            if (sites.All(site => site.Part.Refusal?.Error is DataRequestException)
                && LocateColumn(Options.Plan, (DataRequestException)sites[0].Part.Refusal!.Error!) is { } located)
            {
                throw located;
            }

            DeclinedSites.RequireEnough(Options, [.. sites.Select(site => site.Part)]);
            return sites;
        });
    }

    /// <summary>Reads tables, and attributes a missing column to the line of the run file that names it.</summary>
    private T Locate<T>(StudyOptions options, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception error)
        {
            _kits.Dispose();
            if (error is DataRequestException missing && LocateColumn(options.Plan, missing) is { } located)
            {
                throw located;
            }

            throw;
        }
    }

    private HoconException Place(string analysis, AnalysisException error) => StudyRun.TrainsModel(Root)
        ? Root.Error(TreeRun.PathOf(Root, error.Setting), error.Message)
        : StudyReader.Place(StudyReader.SectionOf(Root, analysis), error);

    /// <summary>
    /// Returns the number of sites to divide a single table among, or null to create one site for each distinct value of the
    /// key column.
    /// </summary>
    private int? CountSites(StudyOptions options)
    {
        (CsvOptions csv, PartitionKind kind) = (options.Data.Csv, options.Partition.Kind);
        if (csv.Files.Count > 0 && FindDividingSetting(options) is { } dividing)
        {
            throw Root.Error(dividing, "this setting divides one table among the sites, but data.csv.files already assigns a "
                + $"separate file to each of {csv.Files.Count} sites. Remove one of the two settings.");
        }

        if (csv.Table.Key is null && kind is PartitionKind.Natural or PartitionKind.Continuous)
        {
            throw Root.Error("partition.kind", $"found {SettingType.Kebab(kind)}, which divides the rows by the values of a "
                + "column; specify that column in data.csv.key.");
        }

        if (Root.HasValue("data.centres"))
        {
            return options.Data.Centres;
        }

        if (kind == PartitionKind.Natural)
        {
            return null;
        }

        return Root.HasValue("partition.kind") ? options.Data.Centres : 1;
    }

    /// <summary>Returns a setting that divides one table among the sites, or null.</summary>
    private string? FindDividingSetting(StudyOptions options)
    {
        if (options.Data.Csv.Table.Key is not null)
        {
            return "data.csv.key";
        }

        if (options.Partition.Kind != PartitionKind.Iid)
        {
            return "partition.kind";
        }

        return Root.HasValue("data.centres") && options.Data.Centres != options.Data.Csv.Files.Count ? "data.centres" : null;
    }

    /// <summary>
    /// Returns an error that points to the first setting that names the column, or null if no setting names the column
    /// literally.
    /// </summary>
    private HoconException? LocateColumn(StudyPlan plan, DataRequestException missing)
    {
        if (missing is not { Column: { } column, Message: var problem })
        {
            return null;
        }

        if (plan.Validation?.FoldColumn == column)
        {
            return Root.Error("validation.fold-column", problem);
        }

        var name = new Regex($@"(?<![\w.]){Regex.Escape(column)}(?![\w.])", RegexOptions.None, TimeSpan.FromSeconds(1));
        IEnumerable<HoconException> found =
            from analysis in plan.Analyses
            from setting in analysis.Settings
            from text in setting.Value
            let match = name.Match(text)
            where match.Success
            let message = text == column ? problem : $"at character {match.Index + 1}: {problem}"
            select Place(analysis.Name, new AnalysisException(message) { Setting = setting.Key });
        return found.FirstOrDefault();
    }

    /// <summary>A program's sites review nothing, so one that the run does not list would take part.</summary>
    private static void RequireListedSites(ConfigSection root, StudyOptions options)
    {
        string[] given = [.. options.Rehearsed.Select(site => site.Name)];
        if (options.Run.Sites is [_, ..] listed && given.Except(listed).FirstOrDefault() is { } unlisted)
        {
            throw root.Error("run.sites", $"the list lacks {unlisted}, which is among the run's sites. Give the run only the "
                + "listed sites, or remove this setting.");
        }
    }
}
