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
            file, RunChoice.Chosen, RunChoice.Masks, now, wait, To, Options.Set,
        }.Asks((connection, parsed) =>
        {
            if (parsed.GetValue(To) is { } directory)
            {
                OutputPlace.RequireDirectory(
                    "--to", parsed.GetValue(wait) ? directory : throw new UsageException("--to applies only with --wait."));
            }

            FederationOptions run = StartChoice.Read(parsed, parsed.GetValue(file), connection);
            RunRow started = connection.Start(run, parsed.GetValue(now));
            if (parsed.GetValue(wait))
            {
                Await(connection, parsed, started, run.Study);
            }
            else
            {
                Print(parsed, started, isStudy: run.Study is not null, isPrivate: run.PersonPrivacy is not null);
                if (run.Model.CodeDemand == CodeDemand.Same && File.Exists(LocalCode.PathOf(run.Model)))
                {
                    Console.Error.WriteLine(Screen.Printable("A site runs new code only if its steward approves it or trusts "
                        + $"you. To see whom the run waits for: {CommandText.Of("status", "--run", started.RunId)}"));
                }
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

        string next = isStudy ? $"; to get its result: {CommandText.Of("results", "--run", started.RunId, "--wait")}"
            : started.IsConcurrent ? $"; to see its progress: {CommandText.Of("status", "--run", started.RunId)}" : "";
        Console.Out.WriteLine(Screen.Printable(Sentence(started, isPrivate) + next));
    }

    private static void Await(ClusterConnection connection, ParseResult parsed, RunRow started, StudyPlan? plan)
    {
        ErrorLine.Warn(started.Warnings ?? []);
        Console.Error.WriteLine(Screen.Printable(Sentence(started, isPrivate: plan?.Privacy is not null)));
        RunStatus ended;
        try
        {
            ended = ClusterResults.AwaitEnd(connection, started.RunId);
        }
        catch (RunEndedException error) when (parsed.WantsJson)
        {
            JsonAnswer.Print(error.Run, AdminJson.Default.RunStatus);
            throw;
        }

        string? directory = parsed.GetValue(To);
        if (plan is not null)
        {
            StoredStudy study = ClusterResults.Fetch(connection, started.RunId, waits: true);
            StudyFacts facts =
                study.Facts with { Command = CommandText.Of("results", "--run", started.RunId, "--report", "report") };
            string[] written = directory is null ? [] : [.. StudyFiles.Write(directory, study.Result, facts)];
            ResultsCommand.Print(parsed, study, written, ended.Outcome);
            return;
        }

        CentresSummary sites = ClusterResults.AwaitScores(connection, started.RunId);
        ErrorLine.Warn(sites.SeriesWarning is { } series ? [$"{series}."] : []);

        // The advice after a finished run is to export its model, which --to does.
        ended = directory is null || parsed.WantsJson || ended.Partial is not null ? ended : ended with { Next = null };
        PrintEnd(parsed, ended with { CodeWarning = sites.CodeWarning, Summary = sites.Summary }, sites.Participation);
        if (directory is not null)
        {
            string model = Path.Combine(directory, "model.safetensors");
            Directory.CreateDirectory(directory);
            ModelPlace place = ModelExportCommand.Fetch(connection, started.RunId, round: null, model);
            TextWriter output = parsed.WantsJson ? Console.Error : Console.Out;
            if (place.Round != ended.Committed)
            {
                string scored = ended.Partial is null ? "was scored and " : "";
                output.WriteLine($"The model of round {place.Round} was the best, so it {scored}is saved.");
            }

            output.WriteLine(Screen.Printable($"Written: {model}"));
        }

        PartialResultException.ThrowIfPartial(ended.RunId, ended.Partial);
    }

    private static void PrintEnd(ParseResult parsed, RunStatus ended, IReadOnlyList<SiteShare>? shares)
    {
        if (parsed.WantsJson)
        {
            JsonAnswer.Print(ended with { Participation = shares }, AdminJson.Default.RunStatus);
        }
        else
        {
            Console.Out.WriteLine(Screen.Printable(string.Join(
                '\n', new RunStatusText(ended).Render().Concat(ParticipationReport.Lines(shares))
                    .Concat(StudyText.Lines(ended.Summary)))));
        }
    }

    private static string Sentence(RunRow started, bool isPrivate) =>
        $"run {started.RunId} is {(isPrivate ? "submitted" : "started")}"
        + (started.Sites is { } sites ? $" with {string.Join(", ", sites)}" : "")
        + (started.IsConcurrent ? " as a concurrent run"
            : started.IsFirstInQueue ? "" : "; it will begin when the earlier runs have ended or are waiting")
        + (isPrivate ? ", unless a site declines it for lack of privacy budget" : "");
}
