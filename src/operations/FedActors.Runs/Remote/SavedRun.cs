namespace FedActors.Runs.Remote;

/// <summary>What has been saved of a cluster's run. No file is replaced until all have been fetched and written.</summary>
/// <param name="Files">The paths of the JSON result and the models.</param>
/// <param name="Pages">The paths of the reports' pages.</param>
/// <param name="Network">The network that is the last of the files; null if none was saved.</param>
internal sealed record SavedRun(string[] Files, string[] Pages, ModelPlace? Network)
{
    // The name differs from that of a table in use, so that saving results never replaces one.
    private const string AgreedColumnsFile = $"agreed-{KitColumns.FileName}";

    public string? NetworkFile => Network is null ? null : Files[^1];

    public string[] Paths => [.. Files, .. Pages];

    /// <param name="directory">The directory for the models, the result and the folder <c>report</c>, or null.</param>
    /// <param name="report">A further directory for the report, or null.</param>
    public static SavedRun SaveStudy(StoredStudy study, string? directory, string? report)
    {
        string command = CommandText.Of("results", "--run", study.Facts.Run, "--report", report ?? "report");
        StudyFacts facts = study.Facts with { Command = command };
        using var files = new ResultFiles();
        string[] pages = AddReports(files, directory, report, () => StudyReport.Files(study.Result, facts));
        string[] saved = [];
        if (directory is not null)
        {
            AddColumns(files, directory, facts.Columns);
            saved = StudyFiles.Add(files, directory, study.Result, facts);
        }

        files.Commit();
        return new SavedRun(saved, pages, Network: null);
    }

    /// <inheritdoc cref="SaveStudy" path="/param"/>
    /// <param name="validation">Null unless the network was cross-validated.</param>
    public static SavedRun SaveNetwork(
        ClusterRun run, StoredStudy? validation, string? directory, string? report, CancellationToken cancellation = default)
    {
        using var files = new ResultFiles();
        string[] pages = AddReports(files, directory, report, () => run.FetchReport(cancellation) ?? []);
        if (directory is null)
        {
            files.Commit();
            return new SavedRun([], pages, Network: null);
        }

        AddColumns(files, directory, validation is null ? run.FetchColumns(cancellation) : validation.Facts.Columns);
        string[] result = validation is null ? [] : [StudyFiles.AddResult(files, directory, validation.Result)];
        string model = Path.Combine(directory, SavedModel.FileName);
        ModelPlace network = run.FetchNetwork(round: null, cancellation);
        new ModelFetcher(run.Cluster, cancellation).AddNetwork(files, network, model);
        files.Commit();
        return new SavedRun([.. result, model], pages, network);
    }

    private static void AddColumns(ResultFiles files, string directory, ColumnTable? table)
    {
        files.CreateFolder(directory);
        if (table is not null)
        {
            files.Add(Path.Combine(directory, AgreedColumnsFile), ColumnTableText.FormatFile(table));
        }
    }

    private static string[] AddReports(
        ResultFiles files, string? directory, string? report, Func<IReadOnlyList<(string Name, string Text)>> fetch)
    {
        string[] folders = [.. new[] { directory is null ? null : Path.Combine(directory, "report"), report }.OfType<string>()];
        if (folders is [] || fetch() is not { Count: > 0 } contents)
        {
            return [];
        }

        return [.. folders.Select(folder => ReportWriter.Add(files, folder, contents))];
    }
}
