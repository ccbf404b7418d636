namespace FedActors.Cli.Local;

/// <summary>Prints the outcome of a run in a local federation, and saves the run's model, result and report.</summary>
internal sealed class UpResults(
    LocalFederation federation, ClusterConnection connection, LocalProcesses processes, UpServerSide server, bool isBrief,
    CancellationToken stop)
{
    private readonly UpComparisons _comparisons = new(federation, processes, isBrief, stop);
    private readonly ResultOrigin _origin = new(federation);

    /// <param name="isStaying">Whether the federation keeps running for further runs.</param>
    /// <returns>Whether the result is outdated or has an open question, so that it was not saved.</returns>
    public bool Show(RunStatus run, bool isStaying)
    {
        string anew = $"give the run a new name in {federation.RunFile}, and run: {CommandText.Of("up", federation.Root)}";
        if (_origin.ListChanged(run) is [_, ..] changed)
        {
            var outdated = new OutdatedResult(run.RunId, TrainsModel: run.Kind != RunFilter.WordFor(RunKind.Analysis), changed);
            outdated.Save(federation.Root);
            string retrain = CommandText.Of("retrain", run.RunId, "--kit", federation.OperatorKit);
            string remedy =
                outdated.TrainsModel ? $"To retrain the model while the federation is up: {retrain}\nOr {anew}" : $"Now {anew}";
            Report($"{outdated.Cause}. {remedy}", isStaying);
            return true;
        }

        CentresSummary? scores =
            run is { IsStudy: false, Committed: > 0 } ? new ClusterRun(connection, run.RunId).WaitForScores(stop) : null;
        RunStatus shown = run.IsFailing ? run : run with { Next = null };
        var text = new RunStatusText(shown, scores, StatusCommand.BestOf(connection, run, scores)) { IsBrief = isBrief };
        Print(["", .. text.Render()]);
        string? question = scores?.Summary?.Question;
        try
        {
            if (question is not null)
            {
                Report($"nothing was saved for run {run.RunId}: {question}\nThen {anew}", isStaying);
            }
            else if (run is { IsDeleted: false, Committed: > 0 } and ({ IsFailing: false } or { Partial: not null }))
            {
                _origin.Record(run);
                OutdatedResult.Withdraw(federation.Root);
                Save(run);
                Array.ForEach(server.Finish(run, scores), line => Print([line]));
                _comparisons.Show(run.RunId, isStaying);
            }
        }
        catch (PartialResultException partial)
        {
            ErrorLine.Warn([partial.Message]);
        }
        catch (Exception error) when ((isStaying || run.Outcome != RunOutcome.Finished)
            && Reply.Classify(error) is not ReplyKind.Retryable && !stop.IsCancellationRequested)
        {
            // The result of one run must not end the federation.
            ErrorLine.Warn([$"nothing was saved for run {run.RunId}: {error.Message}"]);
        }

        string start = CommandText.Of("start", "NEXT.conf", "--kit", federation.OperatorKit);
        Print(["", isStaying
            ? $"The federation keeps running until you press Ctrl-C. To start another run, copy {federation.RunFile}, change "
                + $"the run's name and settings in the copy, and run: {start}"
            : $"For the dashboard or further runs: {CommandText.Of("up", federation.Root)}"]);
        return question is not null;
    }

    /// <inheritdoc cref="UpComparisons.ShowFinished"/>
    public void ShowFinished() => _comparisons.ShowFinished();

    private static void Print(IEnumerable<string> lines) => Console.Out.WriteLine(Screen.Printable(string.Join('\n', lines)));

    private static void Report(string problem, bool isStaying)
    {
        if (isStaying)
        {
            ErrorLine.Warn([problem]);
            return;
        }

        ErrorLine.Print(problem);
    }

    private void Save(RunStatus run)
    {
        string directory = federation.ResultsOf(run.RunId), model = Path.Combine(directory, SavedModel.FileName);
        try
        {
            Execute(BuildResults(), ["--kit", federation.OperatorKit, "--run", run.RunId, "--to", directory]);
        }
        catch (ProblemException error) when (error.Problem is { Retryable: false, Reason: Reasons.NoResult })
        {
            Print([error.Problem.Detail]);
        }
        finally
        {
            // A partial result ends the command with an exception, after it has saved the model.
            if (!run.IsStudy && File.Exists(model))
            {
                ShowPredict(model);
            }
        }
    }

    /// <summary>Only a command that has the option --verbose shortens its output.</summary>
    private Command BuildResults()
    {
        Command command = ResultsCommand.Build(stop);
        if (isBrief)
        {
            command.Add(Options.Verbose);
        }

        return command;
    }

    private void ShowPredict(string model)
    {
        ModelCard card = ModelCard.Read(new WeightsFile(model).Notes, model);
        if (card.Schema is { } schema)
        {
            string data = schema.Picture is null ? "TABLE" : "IMAGE";
            string[] code = card.Architecture is not null ? [] : ["--config", FileOfCode()];
            Print([$"Use it: {CommandText.Of(["predict", "--model", model, .. code, "--data", data])}"]);
        }
    }

    /// <summary>Nodes include the file of an installed assembly, so that file cannot hold the run's model.settings.</summary>
    private string FileOfCode() => !File.Exists(federation.NetworkFile) || (File.Exists(federation.RunFile)
        && ConfigurationLoader.Load(federation.RunFile, []) is var run
        && run.HasValue("model.assembly") && run.HasValue("model.settings")) ? federation.RunFile : federation.NetworkFile;

    /// <summary>Runs a command as a user would, so that it produces the same files and messages as a manual invocation.</summary>
    private static void Execute(Command command, string[] arguments) =>
        command.Parse(arguments, new ParserConfiguration { ResponseFileTokenReplacer = null })
            .Invoke(new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null });
}
