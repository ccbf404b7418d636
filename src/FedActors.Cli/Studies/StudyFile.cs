using System.Text.RegularExpressions;
using FedActors.Computations.InProcess;

namespace FedActors.Cli.Studies;

/// <summary>
/// A single-process analysis run with its tables loaded. Errors found in the tables are attributed to a line of the run file.
/// </summary>
internal sealed class StudyFile
{
    private readonly LocalTables _sites;

    /// <param name="check">Inspects the options before the tables are read.</param>
    public StudyFile(ConfigSection root, ScenarioOverrides changes, Action<FederationOptions>? check = null)
    {
        FederationOptions options = FederationReader.ReadLocalStudy(Root = root, changes.Sites);
        options = options with { Threads = changes.Threads ?? options.Threads };
        HostSettings.RejectUnknown(root);
        check?.Invoke(options);
        Needs = StudyNeeds.Of(options.Study!, options.Methods);
        try
        {
            _sites = LocalTables.Read(options, Needs, CountOf(options), changes.DataDirectory);
        }
        catch (DataRequestException error) when (error.Column is { } column && Place(options.Study!, column, error.Message) is { } placed)
        {
            throw placed;
        }

        int count = _sites.Sites.Count;
        Options = options with { Data = options.Data with { Centres = count }, Run = options.Run with { Population = count } };
        bool isUndivided = count == 1 && options.Data.Csv is { Files: [], Table.Key: null } && !root.HasValue("data.centres");
        Notes = [.. _sites.Notes, .. isUndivided ? ["  all rows belong to one site; to divide them among sites, set "
            + "data.csv.key = COLUMN or data.centres = N"] : Array.Empty<string>()];
    }

    public ConfigSection Root { get; }

    /// <summary>The run's options, with the number of sites taken from the tables.</summary>
    public FederationOptions Options { get; private set; }

    public AnalysisNeeds Needs { get; }

    /// <summary>Notes on how the tables were read.</summary>
    public IReadOnlyList<string> Notes { get; }

    /// <summary>Decides whether to use secure aggregation, and negotiates a common set of columns among the sites.</summary>
    /// <param name="regions">The number of regions that the sites are grouped into, or 0 for none.</param>
    public LocalStudy Agree(int regions = 0)
    {
        int count = _sites.Sites.Count, asked = regions == 0 ? count : Math.Min(regions, count / regions);
        Options = Options.ForStudyOf(asked);
        if (Options.Run.Encryption is not null && regions == 0 && count < SecAggSetting.CohortMin)
        {
            throw Root.Error("aggregation.encryption", $"secure aggregation needs {SecAggSetting.CohortMin} or more sites, but "
                + $"the data covers only {count}. With so few sites, a site's values could be derived from the sum. Remove the "
                + "setting, or add a site.");
        }

        string RegionOf(int site) => $"region-{$"{RegionSplit.RegionOf(site, count, regions) + 1}".PadLeft($"{regions}".Length, '0')}";
        try
        {
            return new LocalStudy(Options, Needs, _sites.Sites, regions == 0 ? null : RegionOf, _sites.People);
        }
        catch (AnalysisFailedException error)
        {
            throw Place(error.Analysis, error.Cause);
        }
        catch (AgreementException error)
        {
            ConfigSection[] sections =
                [Root.Section(StudySettings.One), Root.Section("model.trees"),
                    .. Options.Study!.Analyses.Select(each => StudyReader.SectionOf(Root, each.Name))];
            throw error.Setting is { } setting ? sections.First(section => section.HasValue(setting)).Error(setting, error.Message)
                : new MalformedInputException("the sites' tables", error.Message);
        }
    }

    /// <summary>Adds the file and line to a failure message that names a setting.</summary>
    public string Locate(string failure) => (
        from analysis in Options.Study!.Analyses
        from setting in analysis.Settings.Keys
        let start = new AnalysisFailedException(analysis.Name, new AnalysisException("") { Setting = setting }).Message
        where failure.StartsWith(start, StringComparison.Ordinal)
        select Place(analysis.Name, new AnalysisException(failure[start.Length..]) { Setting = setting }).Message)
        .FirstOrDefault(failure);

    private HoconException Place(string analysis, AnalysisException error) => TreeSettings.AreIn(Root)
        ? Root.Error(TreeRun.PathOf(Root, error.Setting), error.Message)
        : StudyReader.Place(StudyReader.SectionOf(Root, analysis), error);

    /// <summary>
    /// Returns the number of sites to divide a single table among, or null to create one site for each distinct value of the
    /// key column.
    /// </summary>
    private int? CountOf(FederationOptions options)
    {
        (CsvOptions csv, PartitionKind kind) = (options.Data.Csv, options.Partition.Kind);
        bool isStated = Root.HasValue("data.centres");
        string? dividing = csv.Table.Key is not null ? "data.csv.key" : kind != PartitionKind.Iid ? "partition.kind"
            : isStated && options.Data.Centres != csv.Files.Count ? "data.centres" : null;
        return csv.Files.Count > 0 && dividing is not null
                ? throw Root.Error(dividing, "this setting divides one table among the sites, but data.csv.files already "
                    + $"assigns a separate file to each of {csv.Files.Count} sites. Remove one of the two settings.")
            : csv.Table.Key is null && kind is PartitionKind.Natural or PartitionKind.Continuous
                ? throw Root.Error("partition.kind", $"found {SettingType.Kebab(kind)}, which divides the rows by the values of "
                    + "a column; specify that column in data.csv.key.")
            : isStated ? options.Data.Centres
            : kind == PartitionKind.Natural ? null
            : Root.HasValue("partition.kind") ? options.Data.Centres : 1;
    }

    /// <summary>
    /// Returns an error that points to the first setting that names the column, or null if no setting names the column
    /// literally.
    /// </summary>
    private HoconException? Place(StudyPlan plan, string column, string problem)
    {
        var name = new Regex($@"(?<![\w.]){Regex.Escape(column)}(?![\w.])", RegexOptions.None, TimeSpan.FromSeconds(1));
        IEnumerable<HoconException> found =
            from analysis in plan.Analyses
            from setting in analysis.Settings
            from text in setting.Value
            let match = name.Match(text)
            where match.Success
            select Place(
                analysis.Name,
                new AnalysisException(text == column ? problem : $"at character {match.Index + 1}: {problem}") { Setting = setting.Key });
        return plan.Validation?.FoldColumn == column ? Root.Error("validation.fold-column", problem) : found.FirstOrDefault();
    }
}
