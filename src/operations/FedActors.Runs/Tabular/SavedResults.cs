namespace FedActors.Runs.Tabular;

/// <summary>Saves a cluster's run with the table of its columns and the results of its analyses.</summary>
internal static class SavedResults
{
    // The name differs from that of a table in use, so that saving results never replaces one.
    private const string AgreedColumnsFile = $"agreed-{KitColumns.FileName}";

    /// <param name="directory">The directory for the models, the result and the folder <c>report</c>, or null.</param>
    /// <param name="report">A further directory for the report, or null.</param>
    public static SavedRun SaveStudy(StoredStudy study, string? directory, string? report)
    {
        string command = CommandText.Of("results", "--run", study.Facts.Run, "--report", report ?? "report");
        StudyFacts facts = study.Facts with { Command = command };
        using var files = new ResultFiles();
        string[] pages = SavedRun.AddReports(files, directory, report, () => StudyReport.Files(study.Result, facts));
        string[] saved = [];
        if (directory is not null)
        {
            files.CreateFolder(directory);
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
        return SavedRun.SaveNetwork(run, directory, report, AddTables, cancellation);

        string[] AddTables(ResultFiles files, string folder)
        {
            AddColumns(
                files, folder, validation is null ? ClusterResults.FetchColumns(run, cancellation) : validation.Facts.Columns);
            return validation is null ? [] : [StudyFiles.AddResult(files, folder, validation.Result)];
        }
    }

    private static void AddColumns(ResultFiles files, string directory, ColumnTable? table)
    {
        if (table is not null)
        {
            files.Add(Path.Combine(directory, AgreedColumnsFile), ColumnTableText.FormatFile(table));
        }
    }
}
