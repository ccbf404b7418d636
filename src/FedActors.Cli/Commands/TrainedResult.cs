using System.Text.Json.Nodes;

namespace FedActors.Cli.Commands;

/// <summary>The result of a cluster run that has trained a network: the summary of its exported model.</summary>
internal sealed record TrainedResult(RunStatus Run, ModelSummary Summary)
{
    /// <summary>Returns null if the run trains no network, has no summary yet, or is hidden from the caller.</summary>
    /// <param name="name">The run's name, or null for the current run.</param>
    public static TrainedResult? Find(ClusterConnection connection, string? name, bool waits)
    {
        try
        {
            RunStatus? run = name is null ? connection.LeaderStatus().Run : connection.Ask(client => client.StatusOfAsync(name));
            if (run is not { IsStudy: false, IsDeleted: false })
            {
                return null;
            }

            run = waits ? ClusterResults.AwaitEnd(connection, run.RunId) : run;
            CentresSummary sites = ClusterResults.AwaitScores(connection, run.RunId);
            ErrorLine.Warn(sites.SeriesWarning is { } series ? [$"{series}."] : []);
            ErrorLine.Warn(
                [.. ParticipationReport.Findings(sites.Participation).Where(site => site.IsLeftOut).Take(5)
                    .Select(site => $"{site.Finding}.")]);
            return sites.Summary is { } summary ? new(run, summary) : null;
        }
        catch (ProblemException error) when (!error.Problem.Retryable)
        {
            return null;
        }
    }

    public static JsonNode? ToJson(ModelSummary? summary) =>
        JsonSerializer.SerializeToNode(summary, ReportJson.Default.ModelSummary);

    /// <param name="directory">The directory in which to create the folder <c>report</c>, or null.</param>
    /// <param name="report">The directory for the report, or null.</param>
    public void Print(ParseResult parsed, string? directory, string? report)
    {
        JsonObject json = new JsonObject().And("run", Run.RunId).And("outcome", RunFilter.WordFor(Run.Outcome)).And("rounds", Run.Committed)
            .And("partial", Run.Partial).And("summary", ToJson(Summary));
        string title = ResultDocument.Text(Run.RunId);
        (string, string)[] files =
        [
            (ReportWriter.SummaryName, json.ToJsonString()),
            (ReportWriter.PageName, $"{ReportPage.Begin(title)}<h1>{title}</h1>\n<section>\n<h2>{SummaryText.Title}</h2>\n"
                + $"{SummarySection.Draw(Summary)}</section>\n</main>\n</body>\n</html>\n"),
        ];
        string[] written = [.. new[] { directory is null ? null : Path.Combine(directory, "report"), report }.OfType<string>()
            .Select(folder => Path.Combine(folder, Path.GetFileName(ReportWriter.Write(folder, files))))];
        string[] saved = written.Length > 0 ? [$"Written: {string.Join(", ", written)}"] : [];
        string fetch = $"To fetch the model: {CommandText.Of("model", "export", "--run", Run.RunId, "--to", "model.safetensors")}";
        JsonAnswer.Print(parsed, () => json.And("files", written.Length > 0 ? JsonAnswer.List(written, file => file) : null),
            StudyText.Lines(Summary).Concat(["", fetch, .. saved]).Select(Screen.Printable));
        PartialResultException.ThrowIfPartial(Run.RunId, Run.Partial);
    }
}
