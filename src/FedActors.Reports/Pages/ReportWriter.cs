namespace FedActors.Reports.Pages;

/// <summary>
/// Writes a report's directory: one self-contained page and the tables behind it. Everything is drawn and written under other names first and
/// then takes the place of an earlier report's files, so that a report that fails leaves the earlier one; no other file is ever touched.
/// </summary>
internal static class ReportWriter
{
    /// <summary>The page, relative to the report's directory.</summary>
    public const string PageName = "index.html";

    public const string SummaryName = "summary.json";

    private const string PartialEnding = ".partial";

    // The page is last: where it is, the rest is there too.
    private static readonly string[] RunNames = ["rounds.csv", "rounds.jsonl", "timeline.csv", "centres.csv", SummaryName, PageName];
    private static readonly string[] ComparisonNames = ["table.csv", SummaryName, PageName];
    private static readonly string[] Names = [.. RunNames.Union(ComparisonNames)];

    /// <summary>Says why a report cannot go to a directory; null where it can, because the directory is new, empty or holds a report and nothing else.</summary>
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

        string? foreign = Directory.EnumerateFileSystemEntries(directory).Where(path => !IsOurs(path))
            .Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal).FirstOrDefault();
        if (foreign is not null)
        {
            return $"the directory holds {foreign}, which is not a report's";
        }

        bool isOthersPage = File.Exists(Path.Combine(directory, PageName)) && !File.Exists(Path.Combine(directory, SummaryName));
        return isOthersPage ? $"the directory holds {PageName} without a report's {SummaryName}, so that it is not known to be a report's" : null;
    }

    /// <summary>Writes the report, replacing the files of one that is there.</summary>
    /// <returns>The full path of the page.</returns>
    /// <exception cref="IOException">The directory holds something other than a report, or cannot be written to.</exception>
    public static string Write(string directory, ReportContents contents) => Write(directory,
    [
        .. ResultCsv.Files([new AnalysisResult("") { Name = "model", Validation = contents.Summary.Validation }]),
        .. RunNames.Zip(Draw(contents)),
    ]);

    /// <summary>Writes the report of a comparison, replacing the files of a report that is there.</summary>
    /// <returns>The full path of the page.</returns>
    /// <exception cref="IOException">The directory holds something other than a report, or cannot be written to.</exception>
    public static string Write(string directory, Comparison comparison, string command) => Write(
        directory, ComparisonTables.Csv(comparison), ComparisonTables.Json(comparison), ComparisonTables.Page(comparison, command));

    /// <summary>Writes a table, its JSON and its page under the file names of a comparison.</summary>
    /// <returns>The full path of the page.</returns>
    /// <exception cref="IOException">The directory holds something other than a report, or cannot be written to.</exception>
    public static string Write(string directory, string csv, string json, string page) =>
        Write(directory, [.. ComparisonNames.Zip([csv, json + "\n", page])]);

    /// <summary>Writes these files in their order, and deletes the other files of an earlier report.</summary>
    /// <returns>The full path of the page.</returns>
    /// <exception cref="IOException">The directory holds something other than a report, or cannot be written to.</exception>
    public static string Write(string directory, IReadOnlyList<(string Name, string Text)> files)
    {
        if (ObstacleAt(directory) is { } obstacle)
        {
            throw new IOException(obstacle);
        }

        string target = Path.GetFullPath(directory);
        bool isNew = !Directory.Exists(target);
        Directory.CreateDirectory(target);
        try
        {
            foreach ((string name, string text) in files)
            {
                File.WriteAllText(Path.Combine(target, name + PartialEnding), text);
            }

            foreach ((string name, _) in files)
            {
                File.Move(Path.Combine(target, name + PartialEnding), Path.Combine(target, name), overwrite: true);
            }

            Delete(target, name => files.All(file => file.Name != name));
        }
        catch
        {
            TakeBack(target, isNew);
            throw;
        }

        return Path.Combine(target, PageName);
    }

    private static bool IsOurs(string path)
    {
        string name = Path.GetFileName(path);
        bool isPartial = name.EndsWith(PartialEnding, StringComparison.Ordinal);
        name = isPartial ? name[..^PartialEnding.Length] : name;

        // A user's own data may be called survival.csv; beside a summary it is a report's.
        bool isResult = ResultCsv.IsName(name) && (isPartial || File.Exists(Path.Combine(Path.GetDirectoryName(path)!, SummaryName)));
        return (Names.Contains(name) || isResult) && !Directory.Exists(path);
    }

    private static void Delete(string directory, Func<string, bool> isUnwanted) =>
        Array.ForEach([.. Directory.GetFiles(directory).Where(path => IsOurs(path) && isUnwanted(Path.GetFileName(path)))], File.Delete);

    private static string[] Draw(ReportContents contents) =>
    [
        ReportTables.RoundsCsv(contents.Rows),
        ReportTables.RoundsJsonLines(contents.Rows),
        ReportTables.TimelineCsv(contents.Bars),
        ReportTables.CentresCsv(contents.Summary.Centres?.Rows ?? []),
        RunSummaryJson.Write(contents.Summary) + "\n",
        new ReportPage(contents).Draw(),
    ];

    private static void TakeBack(string directory, bool isNew)
    {
        Delete(directory, name => name.EndsWith(PartialEnding, StringComparison.Ordinal));
        if (isNew && !Directory.EnumerateFileSystemEntries(directory).Any())
        {
            Directory.Delete(directory);
        }
    }
}
