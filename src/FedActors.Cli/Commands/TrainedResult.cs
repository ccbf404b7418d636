using System.Text.Json.Nodes;

namespace FedActors.Cli.Commands;

/// <summary>Prints the result of a cluster run that has trained a network: the summary of its exported model.</summary>
internal static class TrainedResult
{
    public static JsonNode? ToJson(ModelSummary? summary) =>
        JsonSerializer.SerializeToNode(summary, ReportJson.Default.ModelSummary);

    /// <param name="pages">The reports that have been written.</param>
    /// <param name="model">The file in which the model has been saved, or null.</param>
    public static void Print(ParseResult parsed, ScoredNetwork network, string[] pages, string? model)
    {
        (RunStatus run, ModelSummary? summary) = network;
        string[] written = model is null ? pages : [.. pages, model];
        JsonObject Json() => new JsonObject().And("run", run.RunId).And("outcome", RunFilter.WordFor(run.Outcome))
            .And("rounds", run.Committed).And("partial", run.Partial).And("summary", ToJson(summary))
            .AddVerdict(run.Predecessor, run.Verdict)
            .And("files", written.Length > 0 ? JsonAnswer.List(written, file => file) : null);
        var export = new NextStep.ExportModel(IsPartial: run.Partial is not null);
        string fetch = model is not null ? $"Model: {model}"
            : $"To fetch the model: {CommandText.Of([.. export.ListArguments(run.RunId)])}";
        string[] saved = pages.Length > 0 ? [$"Written: {string.Join(", ", pages)}"] : [];
        IEnumerable<string> quality = parsed.IsBrief ? StudyText.Summarise(summary) : StudyText.Lines(summary);
        IEnumerable<string> lines = [.. quality, "", .. VerdictText.ListLines(run), fetch, .. saved];
        JsonAnswer.Print(parsed, Json, lines.Select(Screen.Printable));
        if (run.Predecessor is null)
        {
            summary?.RequireAnswers(run.RunId);
        }

        PartialResultException.ThrowIfPartial(run.RunId, run.Partial);
    }
}
