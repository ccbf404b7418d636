namespace FedActors.Runs.Remote;

/// <summary>What has been saved of a cluster's run. No file is replaced until all have been fetched and written.</summary>
/// <param name="Files">The paths of the JSON result and the models.</param>
/// <param name="Pages">The paths of the reports' pages.</param>
/// <param name="Network">The network that is the last of the files; null if none was saved.</param>
internal sealed record SavedRun(string[] Files, string[] Pages, ModelPlace? Network)
{
    public string? NetworkFile => Network is null ? null : Files[^1];

    public string[] Paths => [.. Files, .. Pages];

    /// <param name="directory">The directory for the model and the folder <c>report</c>, or null.</param>
    /// <param name="report">A further directory for the report, or null.</param>
    /// <param name="addMore">Adds further files to the directory, and returns the paths of those to show.</param>
    public static SavedRun SaveNetwork(
        ClusterRun run, string? directory, string? report, Func<ResultFiles, string, string[]> addMore,
        CancellationToken cancellation)
    {
        using var files = new ResultFiles();
        string[] pages = AddReports(files, directory, report, () => run.FetchReport(cancellation) ?? []);
        if (directory is null)
        {
            files.Commit();
            return new SavedRun([], pages, Network: null);
        }

        files.CreateFolder(directory);
        string[] result = addMore(files, directory);
        string model = Path.Combine(directory, ModelFile.UsualName);
        ModelPlace network = run.FetchNetwork(round: null, cancellation);
        new ModelFetcher(run.Cluster, cancellation).AddNetwork(files, network, model);
        files.Commit();
        return new SavedRun([.. result, model], pages, network);
    }

    /// <returns>The paths of the reports' pages.</returns>
    public static string[] AddReports(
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
