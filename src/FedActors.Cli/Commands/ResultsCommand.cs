using System.Text.Json.Nodes;

namespace FedActors.Cli.Commands;

/// <summary>
/// <c>fedactors results</c>: prints the result of a run on a cluster, in the same format as <c>fedactors run</c>.
/// </summary>
internal static class ResultsCommand
{
    /// <param name="stop">Ends the retries of a caller that handles Ctrl-C itself.</param>
    public static Command Build(CancellationToken stop = default)
    {
        Option<string?> run = Options.Text("--run", "NAME", "The name of the run. Default: the most recent analysis run, or "
            + "else the current run.");
        Option<bool> wait = Options.Flag("--wait", "Wait until the run has ended, and print what it is waiting for.");
        Option<string?> report = Options.Text("--report", "DIR", "Write the report to this directory: an HTML page, and its "
            + "tables as CSV.");
        Option<string?> to = Options.Text("--to", "DIR", "Write the models, the report and a study's JSON result to this "
            + "directory.");
        return new DocumentedCommand(
            "results", "Fetch a run's results from a cluster: a model's scores, estimates, tables, the report and the fitted "
                + "models.",
            "fedactors results --kit kits/olga", "fedactors results --run heart --wait --to results --kit kits/olga")
        {
            run, wait, report, to,
        }.Asks((connection, parsed) =>
        {
            (string? page, string? directory) = (parsed.GetValue(report), parsed.GetValue(to));
            if (page is not null)
            {
                OutputPlace.RequireReport("--report", page);
            }

            if (directory is not null)
            {
                OutputPlace.RequireResults("--to", directory);
            }

            (StoredStudy? study, ScoredNetwork? network) = Fetch(connection, parsed.GetValue(run), parsed.GetValue(wait), stop);
            PartialResultException.KeepWhole(
                directory, network?.Run.RunId ?? study!.Facts.Run, network?.Run.Partial ?? study?.Facts.Partial);
            if (network is not null)
            {
                var trained = new ClusterRun(connection, network.Run.RunId);
                PrintNetwork(parsed, network, study, SavedResults.SaveNetwork(trained, study, directory, page, stop));
                return;
            }

            bool mayHaveVerdict = study!.Facts.Predecessor is not null && connection.Site is null;
            RunStatus? successor = mayHaveVerdict ? new ClusterRun(connection, study.Facts.Run).FetchStatus(stop) : null;
            Print(parsed, study, SavedResults.SaveStudy(study, directory, page).Paths, successor: successor);
        }, isForNodes: true);
    }

    /// <param name="validation">Null unless the network was cross-validated.</param>
    public static void PrintNetwork(ParseResult parsed, ScoredNetwork network, StoredStudy? validation, SavedRun saved)
    {
        if (validation is null)
        {
            TrainedResult.Print(parsed, network, saved.Pages, saved.NetworkFile);
            return;
        }

        Print(parsed, validation, saved.Paths, summary: network.Summary, successor: network.Run);
    }

    private static (StoredStudy?, ScoredNetwork?) Fetch(
        ClusterConnection connection, string? run, bool waits, CancellationToken stop)
    {
        try
        {
            (StoredStudy? study, ScoredNetwork? network) = ClusterResults.Fetch(connection, run, waits, stop);
            return (study, network);
        }
        catch (Exception error) when (Reply.Classify(error) is not null && connection.Site is { } site)
        {
            if (site.Models.List().Where(folder => run is null || folder.Record.Run == run).Select(folder => folder.FindModel())
                .LastOrDefault(file => file is not null) is { } model)
            {
                connection.Messages.Note(
                    $"this site keeps the model {model}; `fedactors site results` shows how good it is here");
            }

            throw;
        }
    }

    /// <param name="written">The files that were written.</param>
    /// <param name="summary">The test scores of a cross-validated network.</param>
    /// <param name="successor">The run's status, if it may have a predecessor.</param>
    public static void Print(
        ParseResult parsed, StoredStudy study, string[] written, RunOutcome? outcome = null, ModelSummary? summary = null,
        RunStatus? successor = null)
    {
        outcome ??= study.Facts.Partial is null ? null : RunOutcome.Expired;
        JsonObject Json()
        {
            JsonObject json = StudyJson.ToObject(study.Result, study.Facts.Course);
            json.Insert(0, "run", study.Facts.Run);
            return json.And("validation", study.Result.IsOfTraining ? json["analysis"]!["validation"]!.DeepClone() : null)
                .And("summary", TrainedResult.ToJson(summary))
                .And("outcome", RunFilter.WordFor(outcome)).AddVerdict(successor?.Predecessor, successor?.Verdict)
                .And("rounds", study.Facts.Rounds).And("result", study.Facts.ResultDigest)
                .And("files", written.Length > 0 ? JsonAnswer.List(written, file => file) : null);
        }

        string last = written.Length > 0 ? $"Written: {string.Join(", ", written)}"
            : $"To save the report and the {(study.Result.IsOfTraining ? "model" : "fitted models")}: "
                + $"{CommandText.Of("results", "--run", study.Facts.Run, "--to", "DIR")}";
        IEnumerable<string> lines =
        [
            .. parsed.IsBrief ? StudyText.Summarise(study.Result) : StudyText.Lines(study.Result, $"run {study.Facts.Run}"),
            .. StudyText.Lines(summary), "",
            .. ParticipationReport.Lines(study.Facts.Course?.Participation), .. VerdictText.ListLines(successor), last,
            .. SuggestUse(study.Result, written),
        ];
        JsonAnswer.Print(parsed, Json, lines.Select(Screen.Printable));
        if (successor?.Predecessor is null)
        {
            summary?.RequireAnswers(study.Facts.Run);
        }

        PartialResultException.ThrowIfPartial(study.Facts.Run, study.Facts.Partial);
    }

    private static IEnumerable<string> SuggestUse(StudyResult result, string[] written)
    {
        foreach (string model in written.Where(path => Path.GetFileName(path) == SavedModel.FileName))
        {
            if (ForecastOptions.SuggestCommand(result, model) is { } command)
            {
                yield return $"To forecast from a table of past rows: {command}";
            }
            else if (result is { IsOfTraining: false, Study.Label: not null })
            {
                yield return $"Use it: {CommandText.Of("predict", "--model", model, "--data", "FILE")}";
            }
        }
    }
}
