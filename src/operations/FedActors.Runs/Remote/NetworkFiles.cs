namespace FedActors.Runs.Remote;

/// <summary>The output of a network that a cluster has trained: its model, and the report that a seed node has built.</summary>
/// <param name="Model">The file in which the model has been saved, or null.</param>
/// <param name="Report">Null if it was not asked for, or if the seed nodes have none.</param>
internal sealed record NetworkFiles(string? Model, IReadOnlyList<(string Name, string Text)>? Report)
{
    /// <summary>Saves the model in a directory, and fetches the report.</summary>
    public static NetworkFiles Fetch(ClusterRun run, string directory, CancellationToken cancellation = default)
    {
        string model = Path.Combine(directory, SavedModel.FileName);
        Directory.CreateDirectory(directory);
        run.SaveModel(model, cancellation);
        return new NetworkFiles(model, run.FetchReport(cancellation));
    }

    /// <param name="directory">The directory in which to create the folder <c>report</c>, or null.</param>
    /// <param name="report">The directory for the report, or null.</param>
    /// <returns>The paths of the pages.</returns>
    public string[] WriteReports(string? directory, string? report)
    {
        string?[] folders = [directory is null ? null : Path.Combine(directory, "report"), report];
        return Report is not { Count: > 0 } files ? []
            : [.. folders.OfType<string>().Select(each => Path.Combine(each, Path.GetFileName(ReportWriter.Write(each, files))))];
    }
}
