using System.Text.Json.Nodes;

namespace FedActors.Cli.Commands;

/// <summary><c>fedactors retrain</c>: repeats a run on today's rows, and says whether to deploy its model.</summary>
internal static class RetrainCommand
{
    public static Command Build()
    {
        var run = new Argument<string>("RUN") { Description = "A run that has trained a model, or any of its successors." };
        Option<string?> to = Options.Text("--to", "DIR", "Write the model and its report to this directory, if it is accepted.");
        return new DocumentedCommand(
            "retrain",
            "Repeat a run on today's rows, and compare its model with the last accepted one. Exit codes: 0 accepted, 6 rejected, "
            + "7 not judged, and those of start --wait if there is no model.",
            "fedactors retrain readmission --to deployed --kit kits/olga")
        {
            run, to,
        }.Asks((connection, parsed) =>
        {
            string? directory = parsed.GetValue(to);
            if (directory is not null)
            {
                OutputPlace.RequireResults("--to", directory);
            }

            RetrainedRun retrained = Repeat(connection, parsed, parsed.GetValue(run)!);
            bool isAccepted = retrained.Verdict.Kind == VerdictKind.Accepted;
            Print(parsed, retrained, isAccepted && directory is not null ? Save(retrained, directory) : []);
            if (!isAccepted)
            {
                throw new NotAcceptedException(retrained.Verdict.Kind, Advise(retrained, directory));
            }
        });
    }

    private static RetrainedRun Repeat(ClusterConnection connection, ParseResult parsed, string run)
    {
        try
        {
            return new Retraining(connection).Repeat(run);
        }
        catch (RunEndedException error) when (parsed.WantsJson)
        {
            JsonAnswer.Print(error.Run, AdminJson.Default.RunStatus);
            throw;
        }
    }

    private static string[] Save(RetrainedRun retrained, string directory) => retrained.Result.Study is { } study
        ? SavedResults.SaveStudy(study, directory, report: null).Paths
        : SavedResults.SaveNetwork(retrained.Run, validation: null, directory, report: null).Paths;

    private static void Print(ParseResult parsed, RetrainedRun retrained, string[] written)
    {
        (string run, ClusterResult result) = (retrained.Run.Name, retrained.Result);
        ModelSummary? summary = result.Study?.Result.Analyses[0].TestSummary ?? result.Scores?.Summary;
        JsonObject Json() => new JsonObject().And("run", run).And("outcome", RunFilter.WordFor(result.Outcome))
            .AddVerdict(retrained.Predecessor, retrained.Verdict).And("summary", TrainedResult.ToJson(summary))
            .And("files", written.Length > 0 ? JsonAnswer.List(written, file => file) : null);
        IEnumerable<string> lines =
        [
            .. result.Study is { } study ? StudyText.Lines(study.Result, $"run {run}") : StudyText.Lines(summary), "",
            .. VerdictText.ListLines(run, retrained.Predecessor, retrained.Verdict),
            .. written is [] ? [] : (string[])[$"Written: {string.Join(", ", written)}"],
        ];
        JsonAnswer.Print(parsed, Json, lines.Select(Screen.Printable));
    }

    private static string Advise(RetrainedRun retrained, string? directory)
    {
        string run = retrained.Run.Name, unwritten = directory is null ? "" : ", so nothing was written";
        return $"run {run} is {VerdictText.Name(retrained.Verdict.Kind)}{unwritten}. The model to beat is still that of run "
            + $"{retrained.Predecessor}. To take the new model anyway: "
            + CommandText.Of("results", "--run", run, "--to", directory ?? "DIR");
    }
}
