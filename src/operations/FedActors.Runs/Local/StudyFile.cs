using System.Text.RegularExpressions;
using FedActors.Analyses.SiteModels;
using FedActors.Computations.InProcess;

namespace FedActors.Runs.Local;

/// <summary>
/// A single-process analysis run with its tables loaded. Errors found in the tables are attributed to a line of the run file.
/// </summary>
internal sealed class StudyFile
{
    private readonly LocalTables _sites;

    /// <param name="place">Where the run executes, which decides the settings that have no effect.</param>
    public StudyFile(ConfigSection root, ScenarioOverrides changes, SettingPlace place, MessageSink messages)
    {
        Root = root;
        FederationOptions options = FederationReader.ReadLocalStudy(root, changes.Sites);
        options = options with { Threads = changes.Threads ?? options.Threads };
        HostSettings.RejectUnknown(root);
        SettingFile? simulator = place == SettingPlace.Simulate ? ScenarioSettings.Reference : null;
        SettingWarnings.Report(IneffectiveSettings.In(place, root, options, simulator), messages);
        Needs = StudyNeeds.Of(options.Study!, options.Methods);
        try
        {
            _sites = LocalTables.Read(options, Needs, CountSites(options), changes.DataDirectory);
        }
        catch (DataRequestException error)
            when (error.Column is { } column && LocateColumn(options.Study!, column, error.Message) is { } located)
        {
            throw located;
        }

        int count = _sites.Sites.Count;
        Options = options with { Data = options.Data with { Centres = count }, Run = options.Run with { Population = count } };
        bool hasGroups = _sites.Sites.All(each => each.Table.Groups is not null);
        _sites.Notes.Concat(RunSplit.DescribeAssumption(options, hasGroups)).ToList().ForEach(messages.Inform);
        if (count == 1 && options.Data.Csv is { Files: [], Table.Key: null } && !root.HasValue("data.centres"))
        {
            messages.Inform(
                "  all rows belong to one site; to divide them among sites, set data.csv.key = COLUMN or data.centres = N");
        }
    }

    public ConfigSection Root { get; }

    /// <summary>The run's options, with the number of sites taken from the tables.</summary>
    public FederationOptions Options { get; private set; }

    public AnalysisNeeds Needs { get; }

    /// <summary>The names of the sites, by number.</summary>
    public List<string> SiteNames => [.. _sites.Sites.Select(each => each.Site)];

    /// <inheritdoc cref="LocalTables.Rows"/>
    public IReadOnlyList<OwnRows> ListRows(Study study) =>
        [.. _sites.Rows.Zip(_sites.Sites, (rows, site) => rows.FollowSplit(site.Table, study))];

    public int CountRows(int site) => _sites.Sites[site].Table.Rows;

    /// <inheritdoc cref="StudyDescription.CountWithOneClass"/>
    public int CountWithOneClass(IEnumerable<ClientId> sites)
    {
        IEnumerable<SiteTable> tables = sites.Select(site => StudyDescription.Of(_sites.Sites[site.Value].Table, cellMin: 1));
        return Options.Study!.Privacy is null ? StudyDescription.CountWithOneClass(tables) : 0;
    }

    /// <summary>Decides whether to use secure aggregation, and negotiates a common set of columns among the sites.</summary>
    /// <param name="regions">The number of regions that the sites are grouped into, or 0 for none.</param>
    public LocalStudy Agree(int regions, LateSites? late = null)
    {
        int count = _sites.Sites.Count;
        int asked = regions == 0 ? count : Math.Min(regions, count / regions);
        Options = Options.ForStudyOf(asked);
        if (Options.Run.Encryption is not null && regions == 0 && count < SecAggSetting.CohortMin)
        {
            throw Root.Error("aggregation.encryption", $"secure aggregation needs {SecAggSetting.CohortMin} or more sites, but "
                + $"the data covers only {count}. With so few sites, a site's values could be derived from the sum. Remove the "
                + "setting, or add a site.");
        }

        string NameRegion(int site)
        {
            string number = $"{RegionSplit.RegionOf(site, count, regions) + 1}";
            return $"region-{number.PadLeft($"{regions}".Length, '0')}";
        }

        try
        {
            return new LocalStudy(Options, Needs, _sites.Sites, regions == 0 ? null : NameRegion, _sites.People, late);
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
                .. Options.Study!.Analyses.Select(each => StudyReader.SectionOf(Root, each.Name)),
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
        bool namesSetting = failure.Cause.Setting is { } setting && Options.Study!.Analyses
            .Any(analysis => analysis.Name == failure.Analysis && analysis.Settings.ContainsKey(setting));
        return namesSetting ? Place(failure.Analysis, failure.Cause).Message : null;
    }

    private HoconException Place(string analysis, AnalysisException error) => StudyRun.TrainsModel(Root)
        ? Root.Error(TreeRun.PathOf(Root, error.Setting), error.Message)
        : StudyReader.Place(StudyReader.SectionOf(Root, analysis), error);

    /// <summary>
    /// Returns the number of sites to divide a single table among, or null to create one site for each distinct value of the
    /// key column.
    /// </summary>
    private int? CountSites(FederationOptions options)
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
    private string? FindDividingSetting(FederationOptions options)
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
    private HoconException? LocateColumn(StudyPlan plan, string column, string problem)
    {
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
}
