namespace FedActors.Cli.Commands;

/// <summary><c>fedactors status</c>: shows the leader, the progress of the runs, and alarms.</summary>
internal static class StatusCommand
{
    public static Command Build() => new DocumentedCommand("status", "Show a cluster's leader, the progress of each run, and "
        + "alarms.",
        "fedactors status --kit kits/olga", "fedactors status --run quick --kit kits/olga",
        "fedactors status --kit kits/olga --seed https://seed-2.example:7443 --json") { Options.Run }.Asks((connection, parsed) =>
    {
        string? named = parsed.GetValue(Options.Run);
        SeedStatus status = named is null && KitOptions.NamesSeeds(parsed) ? connection.Status() : connection.LeaderStatus();
        if (named is not null && status.Run?.RunId != named)
        {
            RunStatus run = status.Concurrent.FirstOrDefault(each => each.RunId == named) ?? connection.Ask(client => client.StatusOfAsync(named));
            status = status with { Run = run, Members = run.Members };
        }

        CentresSummary? centres = CentresOf(connection, status);
        status = status with { Run = WithFailures(connection, status) };
        if (parsed.WantsJson)
        {
            JsonAnswer.Print(status with { Run = status.Run is { } run ? WithFigures(run, centres) : null }, AdminJson.Default.SeedStatus);
        }
        else
        {
            string[] queued = named is null ? QueuedOf(connection, status) : [];
            RoundRow? best = BestOf(connection, status.Run, centres);
            SeedStatusText.Render(named is null ? status : status with { Runs = null }, DateTimeOffset.UtcNow, centres, queued, best)
                .ForEach(line => Console.Out.WriteLine(Screen.Printable(line)));
        }
    });

    internal static RunStatus WithFigures(RunStatus run, CentresSummary? centres) => run with
    {
        Metrics = centres?.Metrics, MetricsRound = centres?.MetricsRound, ExportedRound = centres?.ExportedRound, Leak = centres?.Leak,
        Participation = centres?.Participation, CodeWarning = centres?.CodeWarning, Summary = centres?.Summary,
        NamedMetrics = (centres?.NamedMetrics?.ToArray() ?? []).Concat((run.Measured?.Named).Trained().ByLabel()?.ToArray() ?? [])
            .DistinctBy(metric => metric.Key).ToDictionary() is { Count: > 0 } named ? named : null,
        NamedMetricsRound = centres?.NamedMetricsRound, Time = centres?.Time, Missing = centres?.Missing,
    };

    /// <summary>Returns the run's per-site summary, or null if the store is unreachable.</summary>
    private static CentresSummary? CentresOf(ClusterConnection connection, SeedStatus status)
    {
        try
        {
            if (status is not { Run: ({ Committed: > 0 } or { IsFailing: true }) and var run, Store.IsReachable: true })
            {
                return null;
            }

            // Of a study with fixed sites, only the scores of its final model are of use.
            bool mayHelp = run.MeasuresSites || run.Phase == RunPhase.Ended;
            CentresSummary? sites = mayHelp ? connection.Ask(client => client.CentresAsync(run.RunId)) : null;
            return run.MeasuresSites || sites?.Summary is not null ? sites : null;
        }
        catch (ProblemException error)
        {
            WarnOfOmission("the sites' scores", error);
            return null;
        }
    }

    private static RunStatus? WithFailures(ClusterConnection connection, SeedStatus status)
    {
        try
        {
            return status is { Run: { IsStudy: false } run, Store.IsReachable: true }
                && connection.Ask(client => client.FailuresAsync(run.RunId)) is [_, ..] released
                ? run with { ReleasedFailures = released } : status.Run;
        }
        catch (ProblemException error)
        {
            WarnOfOmission("the errors that sites have released", error);
            return status.Run;
        }
    }

    /// <summary>Returns the names of the queued runs, or none if the store is unreachable.</summary>
    private static string[] QueuedOf(ClusterConnection connection, SeedStatus status)
    {
        try
        {
            return status is not { Run: not null, Store.IsReachable: true } ? []
                : [.. connection.Ask(client => client.RunsAsync(new RunFilter { State = "active" }))
                    .Where(run => run.State == RunPhase.Queued).Select(run => run.RunId)];
        }
        catch (ProblemException error)
        {
            WarnOfOmission("the queued runs", error);
            return [];
        }
    }

    /// <summary>The status is still useful without a part. Not every kit sees all parts.</summary>
    private static void WarnOfOmission(string part, ProblemException error)
    {
        if (Reply.Classify(error) is ReplyKind.Retryable)
        {
            ErrorLine.Warn([$"this status lacks {part}: {error.Problem.Detail}"]);
        }
    }

    /// <summary>
    /// Returns the round that produced the exported model. Returns null if the run is still in progress, the seed node has no
    /// test rows, or the exported model is from the last round.
    /// </summary>
    internal static RoundRow? BestOf(ClusterConnection connection, RunStatus? run, CentresSummary? centres) =>
        run is { Phase: RunPhase.Ended, MeasuredOn: "test" } && centres?.ExportedRound is { } round && round != run.Committed
            && connection.Ask(client => client.RoundsAsync(run.RunId, round, 1)) is [var found] ? found : null;
}
