namespace FedActors.Cli.Running;

/// <summary>Follows one training run with a progress display, writes its report and prints its result.</summary>
/// <param name="terminal">Prints the run's messages.</param>
internal sealed class TrainingSession(ParseResult parsed, Terminal terminal) : Session(parsed)
{
    /// <summary>Where to save the model of a run that stores none itself; null not to save it.</summary>
    public string? ModelDirectory { get; init; }

    /// <param name="describe">Returns what to say about the run, once it is loaded.</param>
    /// <returns>The exit code.</returns>
    public int Execute(LocalTrainingRun run, Func<TrainingBackend, TrainingJob> describe) => Interruptible(stop =>
    {
        Screen screen = Screen.For(WantsJson);
        stop.SayGoodbye = () => screen.SayAfterAll("stopped; no round has been committed yet.");
        TrainingBackend backend = run.Prepare(stop.Token);
        TrainingJob job = describe(backend) with { CommittedBefore = backend.CommittedBefore, ModelPath = backend.ModelPath };
        RunLog log = run.Log;
        int Last() => log.Rows.Count == 0 ? job.CommittedBefore : log.Rows[^1].Round;
        stop.SayGoodbye = () => screen.SayAfterAll($"stopped; {Committed(Last(), job)}\n{job.HowToGoOn(Last())}");
        RunSummary summary = Follow(screen, job, log, () => run.Wait(cancellation: stop.Token).Summary);
        job = job with { ModelPath = SaveModel(run, summary, stop.IsRequested) ?? job.ModelPath };
        string? page = WriteReport(job, run, summary, out string? trouble);
        int code = Finish(screen, job, log, summary, page, stop.IsRequested);
        if (trouble is not null)
        {
            ErrorLine.Print(trouble);
            return code == ExitCode.Done ? ExitCode.Failed : code;
        }

        return code;
    });

    /// <returns>The model's path, or null if none was saved.</returns>
    private string? SaveModel(LocalTrainingRun run, RunSummary summary, bool isInterrupted)
    {
        if (ModelDirectory is null || summary.CommittedRounds == 0 || isInterrupted)
        {
            return null;
        }

        Directory.CreateDirectory(ModelDirectory);
        string path = Path.Combine(ModelDirectory, SavedModel.FileName);
        run.SaveModel(path);
        return path;
    }

    // Writes the report. A failure is returned instead of thrown, so that the run's result is still printed.
    private string? WriteReport(TrainingJob job, LocalTrainingRun run, RunSummary summary, out string? trouble)
    {
        trouble = null;
        if (ReportDirectory is null)
        {
            return null;
        }

        try
        {
            return ReportWriter.Write(ReportDirectory, run.CollectReport(summary, job.RepeatCommand(summary)));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            trouble = $"the report could not be written to {ReportDirectory} (--report): {error.Message.TrimEnd('.')}. The "
                + "result above is complete; to get the report, free disk space or choose another directory, and run again.";
            return null;
        }
    }

    private int Finish(Screen screen, TrainingJob job, RunLog log, RunSummary summary, string? page, bool isInterrupted)
    {
        if (WantsJson)
        {
            Console.Out.WriteLine(RunSummaryJson.Write(summary));
        }
        else
        {
            RunEnding.Print(screen.Out, job, log, summary, page, IsBrief);
        }

        if (isInterrupted && summary.Outcome == RunOutcome.Stopped)
        {
            screen.SayAfterAll($"stopped; {Committed(summary.CommittedRounds, job)}\n{job.HowToGoOn(summary.CommittedRounds)}");
            return ExitCode.Interrupted;
        }

        if (summary.Outcome == RunOutcome.Expired)
        {
            ErrorLine.Print(RunEnding.DescribeExpiry(summary));
            return ExitCode.Expired;
        }

        if (summary.Outcome == RunOutcome.Failed)
        {
            ErrorLine.Print($"{job.Name}: the run {(summary.Reason == RunEndReason.Failed ? "failed" : "stepped down")} after " +
                $"{summary.CommittedRounds} committed round{(summary.CommittedRounds == 1 ? "" : "s")}: {summary.EndDetail}");
            return ExitCode.Failed;
        }

        if (job.Options.Run.IsEvaluation && summary is { Loss: null, NamedMetrics: null, Centres.Loss: null })
        {
            ErrorLine.Print($"{job.Name}: the model could not be evaluated. " + (summary.EvaluationProblem
                ?? "There are no test examples: set data.test-share, or pass a test= or evaluate= argument to "
                    + "fedactors.tasks() in the script."));
            return ExitCode.Failed;
        }

        return ExitCode.Done;
    }

    private RunSummary Follow(Screen screen, TrainingJob job, RunLog log, Func<RunSummary> run)
    {
        // Messages are deferred while the live display is active, so that they do not corrupt it.
        var later = new ConcurrentQueue<string>();
        terminal.OnExportFailure = screen.Progress == ProgressKind.Live ? later.Enqueue : screen.SayAfterAll;
        try
        {
            return Show(screen, job, log, run);
        }
        finally
        {
            foreach (string trouble in later)
            {
                screen.SayAfterAll(trouble);
            }
        }
    }

    private static RunSummary Show(Screen screen, TrainingJob job, RunLog log, Func<RunSummary> run) => screen.Progress switch
    {
        _ when job.ShowsProgress => run(),
        ProgressKind.Live => new LiveDisplay(screen.ProgressConsole, job, log, TimeProvider.System).Show(run),
        ProgressKind.Lines => new PlainDisplay(screen.Out, job, log).Show(run),
        _ => run(),
    };

    private static string Committed(int rounds, TrainingJob job) => rounds == 0
        ? "no round has been committed yet."
        : $"{rounds} of {job.Rounds} rounds {(rounds == 1 ? "is" : "are")} committed.";
}
