using System.Text.Json.Nodes;

namespace FedActors.Cli.Commands;

/// <summary>Prints the result of a cluster run that has trained a network: the summary of its exported model.</summary>
internal static class TrainedResult
{
    public static JsonNode? ToJson(ModelSummary? summary) =>
        JsonSerializer.SerializeToNode(summary, ReportJson.Default.ModelSummary);

    /// <param name="directory">The directory in which to create the folder <c>report</c>, or null.</param>
    /// <param name="report">The directory for the report, or null.</param>
    /// <param name="model">The file in which the model has been saved, or null.</param>
    public static void Print(ParseResult parsed, ScoredNetwork network, string? directory, string? report, string? model = null)
    {
        (RunStatus run, ModelSummary summary) = network;
        JsonObject json = new JsonObject().And("run", run.RunId).And("outcome", RunFilter.WordFor(run.Outcome))
            .And("rounds", run.Committed).And("partial", run.Partial).And("summary", ToJson(summary));
        string title = ResultDocument.Text(run.RunId);
        (string, string)[] files =
        [
            (ReportWriter.SummaryName, json.ToJsonString()),
            (ReportWriter.PageName, $"{ReportPage.Begin(title)}<h1>{title}</h1>\n<section>\n<h2>{SummaryText.Title}</h2>\n"
                + $"{SummarySection.Draw(summary)}</section>\n</main>\n</body>\n</html>\n"),
        ];
        string[] written = [.. new[] { directory is null ? null : Path.Combine(directory, "report"), report }.OfType<string>()
            .Select(folder => Path.Combine(folder, Path.GetFileName(ReportWriter.Write(folder, files))))];
        string[] saved = written.Length > 0 ? [$"Written: {string.Join(", ", written)}"] : [];
        string fetch = model is not null ? $"Model: {model}"
            : $"To fetch the model: {CommandText.Of("model", "export", "--run", run.RunId, "--to", "model.safetensors")}";
        JsonAnswer.Print(parsed, () => json.And("files", written.Length > 0 ? JsonAnswer.List(written, file => file) : null),
            StudyText.Lines(summary).Concat(["", fetch, .. saved]).Select(Screen.Printable));
        PartialResultException.ThrowIfPartial(run.RunId, run.Partial);
    }
}
