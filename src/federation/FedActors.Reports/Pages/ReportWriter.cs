namespace FedActors.Reports.Pages;

/// <summary>
/// Writes a report directory: a self-contained page and its data files. All files are written under temporary names and then
/// renamed, so a failure leaves the previous report intact. Files that do not belong to a report are never touched.
/// </summary>
internal static class ReportWriter
{
    /// <summary>The file name of the page, relative to the report's directory.</summary>
    public const string PageName = "index.html";

    public const string SummaryName = "summary.json", RoundsName = "rounds.csv", TasksName = "timeline.csv";

    public const string TableName = "table.csv", DifferencesName = "differences.csv";

    public const string CurvesName = "curves.csv", ChartName = "curves.svg";

    // An earlier release left files with this ending if it was killed.
    private const string PartialEnding = ".partial";

    // The page is written last, so its presence implies that the other files exist.
    private static readonly string[] ComparisonNames = [TableName, DifferencesName, CurvesName, ChartName, SummaryName, PageName];
    private static readonly string[] RunNames = [RoundsName, "rounds.jsonl", TasksName, "centres.csv", SummaryName, PageName];
    private static readonly string[] Names = [.. RunNames.Union(ComparisonNames)];

    /// <summary>
    /// Returns the reason why a report cannot be written to the directory, or null if the directory is new, is empty or
    /// contains only a report.
    /// </summary>
    public static string? ObstacleAt(string directory)
    {
        if (File.Exists(directory))
        {
            return "it is a file";
        }

        if (!Directory.Exists(directory))
        {
            return null;
        }

        string? foreign = Directory.EnumerateFileSystemEntries(directory)
            .Where(path => !IsOurs(path) && !ResultFiles.IsTemporary(path))
            .Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal).FirstOrDefault();
        if (foreign is not null)
        {
            return $"the directory contains {foreign}, which is not part of a report";
        }

        bool isOthersPage = File.Exists(Path.Combine(directory, PageName)) && !File.Exists(Path.Combine(directory, SummaryName));
        return isOthersPage ? $"the directory contains {PageName} but no {SummaryName}, so it may not be a report" : null;
    }

    /// <summary>Writes the report, replacing any existing one.</summary>
    /// <returns>The full path of the page.</returns>
    /// <exception cref="IOException">The directory contains something other than a report, or is not writable.</exception>
    public static string Write(string directory, ReportContents contents) => Write(directory, ListFiles(contents));

    /// <summary>Returns the files of a training report; the page is last.</summary>
    public static IReadOnlyList<(string Name, string Text)> ListFiles(ReportContents contents) =>
    [
        .. ResultCsv.Files([new AnalysisResult("") { Name = "model", Validation = contents.Summary.Validation }]),
        .. RunNames.Zip(Draw(contents)),
    ];

    /// <summary>Whether a report can have a file of this name.</summary>
    public static bool IsName(string name) => Names.Contains(name) || ResultCsv.IsName(name);

    /// <summary>Writes the report of a comparison, replacing any existing report.</summary>
    /// <returns>The full path of the page.</returns>
    /// <exception cref="IOException">The directory contains something other than a report, or is not writable.</exception>
    public static string Write(string directory, ComparisonPage page) =>
        Write(directory, [.. page.Files, (PageName, page.Draw())]);

    /// <summary>Writes the files in order, then deletes any other files of an earlier report.</summary>
    /// <returns>The full path of the page.</returns>
    /// <exception cref="IOException">The directory contains something other than a report, or is not writable.</exception>
    public static string Write(string directory, IReadOnlyList<(string Name, string Text)> contents)
    {
        using var files = new ResultFiles();
        string page = Add(files, directory, contents);
        files.Commit();
        return Path.GetFullPath(page);
    }

    /// <summary>Builds a report as part of a larger result.</summary>
    /// <returns>The path of the page.</returns>
    /// <exception cref="IOException">The directory contains something other than a report, or is not writable.</exception>
    public static string Add(ResultFiles files, string directory, IReadOnlyList<(string Name, string Text)> contents)
    {
        if (ObstacleAt(directory) is { } obstacle)
        {
            throw new IOException($"{directory} cannot hold the report: {obstacle}");
        }

        files.CreateFolder(directory);
        foreach ((string name, string text) in contents)
        {
            files.Add(Path.Combine(directory, name), text);
        }

        IEnumerable<string> earlier = Directory.GetFiles(directory).Where(IsOurs);
        earlier.ExceptBy(contents.Select(file => file.Name), Path.GetFileName).ToList().ForEach(files.Remove);
        return Path.Combine(directory, PageName);
    }

    private static bool IsOurs(string path)
    {
        string name = Path.GetFileName(path);
        bool isPartial = name.EndsWith(PartialEnding, StringComparison.Ordinal);
        name = isPartial ? name[..^PartialEnding.Length] : name;

        // A user's data file could also be named survival.csv, so such a file counts as part of a report only if the directory
        // also contains a summary.
        bool isResult = ResultCsv.IsName(name) && (isPartial || File.Exists(Path.Combine(Path.GetDirectoryName(path)!, SummaryName)));
        return (Names.Contains(name) || isResult) && !Directory.Exists(path);
    }

    private static string[] Draw(ReportContents contents) =>
    [
        ReportTables.RoundsCsv(contents.Rows),
        ReportTables.RoundsJsonLines(contents.Rows),
        ReportTables.TimelineCsv(contents.Bars),
        ReportTables.CentresCsv(contents.Summary.Centres?.Rows ?? []),
        RunSummaryJson.Write(contents.Summary) + "\n",
        new ReportPage(contents).Draw(),
    ];
}
