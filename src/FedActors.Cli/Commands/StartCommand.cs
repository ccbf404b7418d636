namespace FedActors.Cli.Commands;

/// <summary><c>fedactors start</c>: submits another run to a cluster, either queued or concurrent.</summary>
internal static class StartCommand
{
    private static readonly Option<string?> To =
        Options.Text("--to", "DIR", "With --wait: write the trained model, or the result and its report, to this directory.");

    public static Command Build()
    {
        var file = new Argument<string?>("FILE.conf")
        {
            Description = "The run file. Its \"name\" setting must differ from the names of the cluster's other runs. Without a "
                + "file, --label, --model or --analysis describes a run on all sites, with automatic pacing and training.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<bool> now = Options.Flag("--now", "Start immediately, concurrently with the active runs, instead of queueing.");
        Option<bool> wait = Options.Flag("--wait", "Wait until the run has ended, and print its outcome or result. Exit codes: "
            + "0 finished, 3 failed or stopped, 4 declined, 5 expired, with a partial result or none.");
        return new DocumentedCommand(
            "start",
            "Start a run on a running cluster. It is queued behind earlier runs unless --now is given.",
            "fedactors start --label outcome --model mlp --wait --to out --kit rita",
            "fedactors start --label outcome --model train.py --wait --to out --kit rita",
            "fedactors start --analysis describe --set name=overview --wait --kit rita",
            "fedactors start second.conf --kit kits/olga",
            "fedactors start second.conf --set training.learning-rate=0.01 --kit kits/olga",
            "fedactors start quick.conf --now --kit kits/olga",
            "fedactors start regression.conf --now --wait --kit kits/olga")
        {
            file, JobOptions.Chosen, JobOptions.Protection, now, wait, To, Options.Set,
        }.Asks((connection, parsed) =>
        {
            if (parsed.GetValue(To) is { } directory)
            {
                if (!parsed.GetValue(wait))
                {
                    throw new UsageException("--to applies only with --wait.");
                }

                OutputPlace.RequireResults("--to", directory);
            }

            RunJob job = JobOptions.Read(parsed, parsed.Settings, parsed.GetValue(file)) with { AsksAboutSeries = true };
            using ServerStarter? starter = parsed.GetValue(wait) ? new() : null;
            var runner = new ClusterRunner(connection) { IsConcurrent = parsed.GetValue(now), Server = starter };
            using StartedClusterRun run = runner.Start(job);
            if (starter is not null || run.Options.Run.IsLedByApp)
            {
                using var own = new ServerStarter();
                Follow(parsed, run, starter ?? own);
                return;
            }

            Print(parsed, run.Row, isStudy: run.Options is StudyOptions, isPrivate: run.Options.PersonPrivacy is not null);
            if (run.Options is StudyOptions { Run.SelectsAll: true, Plan: var plan } && !parsed.WantsJson)
            {
                bool isQueued = run.Row is not ({ IsConcurrent: true } or { IsFirstInQueue: true });
                run.AwaitCore(isQueued, hasCost: plan.IsContest);
            }

            if (ServerSide.Exists(run.Options))
            {
                Console.Error.WriteLine("The app's own evaluation and its code after training run only with --wait.");
            }

            if (run.Options.Model.CodeDemand == CodeDemand.Same && File.Exists(LocalCode.PathOf(run.Options.Model)))
            {
                Console.Error.WriteLine(Screen.Printable("A site runs new code only if its steward approves it or trusts you. "
                    + $"To see whom the run waits for: {CommandText.Of("status", "--run", run.Name)}"));
            }
        });
    }

    public static void Print(ParseResult parsed, RunRow started, bool isStudy, bool isPrivate = false)
    {
        ErrorLine.Warn(started.Warnings ?? []);
        if (parsed.WantsJson)
        {
            JsonAnswer.Print(started, AdminJson.Default.RunRow);
            return;
        }

        string line = DescribeStart(started, isPrivate);
        if (isStudy)
        {
            line += $"; to get its result: {CommandText.Of("results", "--run", started.RunId, "--wait")}";
        }
        else if (started.IsConcurrent)
        {
            line += $"; to see its progress: {CommandText.Of("status", "--run", started.RunId)}";
        }

        Console.Out.WriteLine(Screen.Printable(line));
    }

    private static void Follow(ParseResult parsed, StartedClusterRun run, ServerStarter starter)
    {
        ErrorLine.Warn(run.Row.Warnings ?? []);
        Console.Error.WriteLine(Screen.Printable(DescribeStart(run.Row, isPrivate: run.Options.PersonPrivacy is not null)));
        using ServerSide? server = ServerSide.Exists(run.Options)
            ? new(run, RunUpload.WithOwnPython(run.Options, run.Cluster), starter, CancellationToken.None) : null;
        ClusterResult result = server switch
        {
            null => run.Wait(),
            _ when run.Options.Run.IsLedByApp => Lead(run, server),
            _ => run.Wait(round => server.ScoreUpTo(round.Round)),
        };
        if (!result.HasResult && parsed.WantsJson)
        {
            JsonAnswer.Print(result.Status, AdminJson.Default.RunStatus);
        }

        result.RequireResult();
        PartialResultException.KeepWhole(parsed.GetValue(To), run.Name, result.Status.Partial);
        if (result.Study is { } study)
        {
            SavedRun saved = SavedResults.SaveStudy(study, parsed.GetValue(To), report: null);
            ResultsCommand.Print(parsed, study, saved.Paths, result.Status.Outcome);
            return;
        }

        FinishTraining(parsed, run, result.Status, result.Scores!, server);
    }

    private static ClusterResult Lead(StartedClusterRun run, ServerSide server)
    {
        Console.Error.WriteLine("The app's server decides each round from this machine, so keep this command running. If it "
            + $"ends early, repeat it with --set name={run.Name}.");
        Task<ClusterResult> waiting = Task.Run(() => run.Wait());
        server.Lead();
        return waiting.GetAwaiter().GetResult();
    }

    private static void FinishTraining(
        ParseResult parsed, StartedClusterRun run, RunStatus ended, CentresSummary sites, ServerSide? server)
    {
        TextWriter output = parsed.WantsJson ? Console.Error : Console.Out;
        string[] serverScores = server?.Finish(ended, sites) ?? [];
        ErrorLine.Warn(parsed.WantsJson && sites.SeriesWarning is { } series ? [$"{series}."] : []);
        NoteSkippedColumns(run, output);
        string? directory = parsed.GetValue(To);
        if (directory is not null && !parsed.WantsJson && ended.Partial is null)
        {
            // The advice after a finished run is to export its model, which --to does.
            ended = ended with { Next = null };
        }

        PrintEnd(parsed, run, ended, sites);
        Array.ForEach(serverScores, line => output.WriteLine(Screen.Printable(line)));
        if (directory is not null)
        {
            SaveModel(run, ended, directory, output);
        }

        PartialResultException.ThrowIfPartial(ended.RunId, ended.Partial);
    }

    /// <summary>A study's result has this note. A model that lacks a withheld column must not look poor for no reason.</summary>
    private static void NoteSkippedColumns(StartedClusterRun run, TextWriter output)
    {
        var notes = new ColumnNotes();
        foreach (ColumnEntry entry in ClusterResults.FetchColumns(run, CancellationToken.None)?.Entries ?? [])
        {
            if (entry is { Role: ColumnUse.Unused, Stated: null, Guess: ColumnUse.Unused, Reason: { } reason })
            {
                notes.Skip(ColumnTopic.Unused, entry.Name, reason);
            }
        }

        Array.ForEach(notes.ListRemarks(), remark => output.WriteLine(Screen.Printable(SafeText.Line($"note: {remark}"))));
    }

    private static void SaveModel(StartedClusterRun run, RunStatus ended, string directory, TextWriter output)
    {
        SavedRun saved = SavedResults.SaveNetwork(run, validation: null, directory, report: null);
        ModelPlace place = saved.Network!;
        if (place.Round != ended.Committed)
        {
            string scored = ended.Partial is null ? "was scored and " : "";
            output.WriteLine($"The model of round {place.Round} was the best, so it {scored}is saved.");
        }

        output.WriteLine(Screen.Printable($"Written: {saved.NetworkFile}"));
        foreach (string page in saved.Pages)
        {
            output.WriteLine(Screen.Printable($"Report: {page}"));
        }
    }

    private static void PrintEnd(ParseResult parsed, ClusterRun run, RunStatus ended, CentresSummary sites)
    {
        if (parsed.WantsJson)
        {
            JsonAnswer.Print(StatusCommand.WithFigures(ended, sites), AdminJson.Default.RunStatus);
            return;
        }

        var text = new RunStatusText(ended, sites, StatusCommand.BestOf(run.Cluster, ended, sites));
        Console.Out.WriteLine(Screen.Printable(string.Join('\n', text.Render().Concat(StudyText.Lines(sites.Summary)))));
    }

    private static string DescribeStart(RunRow started, bool isPrivate)
    {
        string verb = isPrivate ? "submitted" : "started";
        string sites = started.Sites is { } names ? $" with {string.Join(", ", names)}" : "";
        string turn = started switch
        {
            { IsConcurrent: true } => " as a concurrent run",
            { IsFirstInQueue: true } => "",
            _ => "; it will begin when the earlier runs have ended or are waiting",
        };
        string condition = isPrivate ? ", unless a site declines it for lack of privacy budget" : "";
        return $"run {started.RunId} is {verb}{sites}{turn}{condition}";
    }
}
