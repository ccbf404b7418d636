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
        SeedStatus status = named is null && ClusterConnection.NamesSeeds(parsed) ? connection.Status() : connection.LeaderStatus();
        if (named is not null && status.Run?.RunId != named)
        {
            RunText.RequireKnown(status, named);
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
            Lines(named is null ? status : status with { Runs = null }, DateTimeOffset.UtcNow, centres, queued, BestOf(connection, status.Run, centres))
                .ForEach(line => Console.Out.WriteLine(Screen.Printable(line)));
        }
    });

    private static RunStatus WithFigures(RunStatus run, CentresSummary? centres) => run with
    {
        Metrics = centres?.Metrics, MetricsRound = centres?.MetricsRound, ExportedRound = centres?.ExportedRound, Leak = centres?.Leak,
        Participation = centres?.Participation, CodeWarning = centres?.CodeWarning, Summary = centres?.Summary,
        NamedMetrics = (centres?.NamedMetrics?.ToArray() ?? []).Concat((run.Measured?.Named).Trained().ByLabel()?.ToArray() ?? [])
            .DistinctBy(metric => metric.Key).ToDictionary() is { Count: > 0 } named ? named : null,
        NamedMetricsRound = centres?.NamedMetricsRound,
    };

    /// <summary>
    /// Returns the run's per-site summary, or null if the store is unreachable or the seed node's release does not provide one.
    /// </summary>
    private static CentresSummary? CentresOf(ClusterConnection connection, SeedStatus status)
    {
        try
        {
            return status is { Run: { IsStudy: false } and ({ Committed: > 0 } or { IsFailing: true }) and var run, Store.IsReachable: true } ? connection.Ask(client => client.CentresAsync(run.RunId)) : null;
        }
        catch (ProblemException)
        {
            // The status is still useful without the summary.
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
        catch (ProblemException)
        {
            // Seed nodes of earlier releases lack the route.
            return status.Run;
        }
    }

    /// <summary>Returns the names of the queued runs, or none if the store is unreachable.</summary>
    private static string[] QueuedOf(ClusterConnection connection, SeedStatus status)
    {
        try
        {
            return status is not { Run: { } present, Store.IsReachable: true } ? []
                : [.. connection.Ask(client => client.RunsAsync(new RunFilter { State = "active" }))
                    .Where(run => run.State == "queued" || (run is { State: null, IsConcurrent: false, Wish: not "stop" }
                        && run.RunId != present.RunId && run.InitialModel == $"{default(Sha256Digest)}"))
                            .Select(run => run.RunId)];
        }
        catch (ProblemException)
        {
            return [];
        }
    }

    /// <summary>
    /// Returns the round that produced the exported model. Returns null if the run is still in progress, the seed node has no
    /// test rows, or the exported model is from the last round.
    /// </summary>
    internal static RoundRow? BestOf(ClusterConnection connection, RunStatus? run, CentresSummary? centres) =>
        run is { Phase: "ended", MeasuredOn: "test" } && centres?.ExportedRound is { } round && round != run.Committed
            && connection.Ask(client => client.RoundsAsync(run.RunId, round, 1)) is [var found] ? found : null;

    /// <summary>
    /// Formats the script-defined metrics for the exported model, for any later model, and for the last round's training.
    /// </summary>
    private static IEnumerable<string> NamedLines(RunStatus run, CentresSummary? centres)
    {
        if (MetricText.Named(centres) is { } exported)
        {
            yield return $"metrics: {exported}";
        }

        if (PooledMetrics.Of(run.Committed, run.Measured) is { } latest && !(centres?.NamedMetricsRound >= latest.Round))
        {
            yield return $"latest metrics: {MetricText.Named(latest.Metrics.ByLabel(), latest.Round, latest.Sites)}";
        }

        if ((run.Measured?.Named).Trained().ByLabel() is { } trained)
        {
            yield return $"training in round {run.Committed}: {MetricText.Named(trained)}";
        }

        if (run.Measured?.Problem is { } problem)
        {
            yield return $"warning: {problem}";
        }
    }

    internal static IEnumerable<string> RunLines(RunStatus run, CentresSummary? centres, RoundRow? best)
    {
        string model = SiteScoreText.Quality(run, centres, best) is { } quality ? $", {quality}" : "";
        string done = !run.IsStudy ? $"{run.Committed} of {run.RoundsMax} rounds committed{model}"
            : run.TreesMax is { } count ? $"{run.Trees} of {count} trees in {Figures.Count(run.Committed, "round")}"
                + (run is { Phase: not "ended", TrialLosses: [.., var last] } ? $", validation loss {Figures.Loss(last)}" : "")
                + (run.Loss is null ? "" : $", test loss {Figures.Loss(run.Loss)}")
                + (run.Accuracy is null ? "" : $", test accuracy {Figures.Percent(run.Accuracy)}")
            : $"{Figures.Count(run.Committed, "round")} of analyses "
                + $"committed{(run.Sites is { } sites ? $" with {string.Join(", ", sites)}" : "")}";
        yield return $"run {run.RunId}: {run.Phase}, {done}{(run.IsConcurrent ? "; concurrent" : "")}";
        if (run.Detail is { } detail)
        {
            yield return RunText.Explain(run, detail, run.Next);
        }

        foreach (string line in NamedLines(run, centres))
        {
            yield return line;
        }

        if (centres?.MeasuredOn is not null)
        {
            yield return $"sites: {SiteScoreText.Line(centres)}";
        }

        if (run.Steering is { Pacing.By: { } by } steering)
        {
            yield return $"steered by {by}: {steering}";
        }

        if (centres?.Participation is { Count: <= 10 } shares && run.Committed > 0)
        {
            yield return "share of data / work: " + string.Join(", ", shares.Select(
                site => $"{site.Name} {Figures.Percent(site.DataShare)} / {Figures.Percent(site.WorkShare)}"));
        }

        foreach (string line in ParticipationReport.Lines(centres?.Participation))
        {
            yield return line;
        }

        if (centres?.Leak is { } leak)
        {
            yield return $"warning: {leak}";
        }

        if (centres?.SeriesWarning is { } series)
        {
            yield return $"warning: {series}.";
        }

        if ((centres?.CodeWarning ?? run.CodeWarning) is { } code)
        {
            yield return $"warning: {code}";
        }

        foreach (string released in (run.ReleasedFailures ?? []).SelectMany(failure =>
            failure.Lines.Select(text => $"  | {text}").Prepend($"error released by {failure.Site}:")))
        {
            yield return SafeText.Visible(released);
        }

        if (run.Phase == "ended" && centres?.Approximate is { } approximate)
        {
            yield return $"note: {approximate}";
        }

        if (run.Epsilon is { } epsilon)
        {
            yield return $"privacy: epsilon {Figures.Epsilon(epsilon)} of {Figures.Epsilon(run.EpsilonMax)} spent at delta {run.Delta:0.##E+0}";
        }

        if (run.Round is { } open)
        {
            yield return run.IsStudy ? $"round {open.Round} ({run.Purpose}): {open.Counted} of {open.Wanted} answers are in"
                : $"round {open.Round}, attempt {open.Attempt}: {open.Counted} of {open.Wanted} updates are in, {open.Asked} "
                    + $"nodes asked; at most {Figures.Seconds(open.SecondsLeft)} left";
        }
    }

    internal static List<string> Lines(
        SeedStatus status, DateTimeOffset now, CentresSummary? centres = null, string[]? queued = null, RoundRow? best = null)
    {
        string up = Figures.Seconds((now - status.StartedAt).TotalSeconds);
        List<string> lines =
        [
            status.Standing switch
            {
                "leading" => $"seed node {status.Seed} leads at {status.LeaderAddress}, epoch {status.Epoch}; up {up}, "
                    + $"{status.Software}",
                "following" => $"seed node {status.Seed} stands by; {status.Leader} leads at {status.LeaderAddress}, epoch "
                    + $"{status.Epoch}; up {up}",
                _ => $"seed node {status.Seed} does not know of a leader; up {up}",
            },
        ];
        if (status.RegionOf is { } above)
        {
            lines.Add($"region: takes part as one site in the parent run at {above}");
        }

        if (status.Run is { } run)
        {
            lines.AddRange(RunLines(run, centres, best));
            if (queued is [_, ..])
            {
                lines.Add($"queued: {string.Join(", ", queued)}"
                    + (run.Phase == "ended" || run.Lifecycle is not (null or "running")
                        ? "" : $"; the next run begins when {run.RunId} has ended. To end the current run "
                        + "now, use `fedactors stop`"));
            }
        }

        if (status is { IsIdle: true, Run: null } && !status.Concurrent.Any())
        {
            lines.Add("no run is active; `fedactors start FILE.conf` starts one");
        }

        foreach (RunStatus concurrent in status.Concurrent)
        {
            // A run that has ended successfully is summarised in one line; --run shows its details.
            List<string> own = [.. RunLines(concurrent, centres: null, best: null)];
            lines.Add(own[0]);
            lines.AddRange(own.Skip(1).Where(_ => concurrent is not { Phase: "ended", IsFailing: false }).Select(line => $"  {line}"));
        }

        string members = status.Run is { Phase: not "ended" } && status.Members is { } count
            ? $"; {(status.Concurrent.Any() ? $"run {status.Run.RunId}" : "the run")} has {Figures.Count(count, "site")}" : "";
        lines.Add($"{Figures.Count(status.Sessions, "node")} connected{members}");
        if (ClusterText.Summary(status) is { } summary)
        {
            lines.Add(summary);
        }

        if (status is { StandingBy: { } others, Store.Kind: not "sqlite" })
        {
            lines.Add(others.Count > 0 ? $"standing by: {string.Join(", ", others)}" : "no standby: if this seed node fails, "
                + "the run waits until a seed node is started");
        }

        lines.Add($"store: {status.Store.Kind}, "
            + $"{(status.Store.IsReachable ? "reachable" : $"unreachable since {status.Store.Since:HH:mm:ss}")}");
        lines.AddRange(status.Alarms.Select(alarm => $"alarm: {alarm}"));
        lines.AddRange(StudyText.Lines(centres?.Summary));
        return lines;
    }
}
