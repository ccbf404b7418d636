namespace FedActors.Seed.Tabular.Steps;

/// <summary>
/// Logs the rounds of an analysis run. Each line states the round's purpose, because these rounds have no loss. Called on the
/// aggregator's thread.
/// </summary>
internal sealed class StudyLines(StepContext run, QueryOptions cohort)
{
    // Training boosted trees takes hundreds of rounds, so only some rounds are logged.
    private static readonly TimeSpan TreesInterval = TimeSpan.FromSeconds(2);

    private readonly RunLines _others = new(run.Log, run.Sites.NameOf, roundsMax: 0);
    private string? _purpose;
    private int _queries;
    private long? _loggedAt;
    private volatile IterationReport? _iteration;
    private volatile TimeLeft? _left;
    private RunCost? _cost;

    public static void LogWait(StepContext run, RunNotice notice)
    {
        string next = notice.Next.Render(run.Name);
        run.Log.Event(LogLevel.Warning, "waiting", $"run {run.Name}: {notice.Cause.TrimEnd('.')}. What to do: {next}",
            ("run", run.Name), ("reason", notice.Cause));
    }

    /// <summary>Keeps the test metrics for the next log line. May be called on any thread.</summary>
    public void Observe(IterationReport report) => _iteration = report;

    /// <summary>Logs a contest's costs once, and keeps the time for the next line. May be called on any thread.</summary>
    public void Foresee(RunCost? cost, TimeLeft? left)
    {
        _left = left;
        if (cost is not null && Interlocked.Exchange(ref _cost, cost) is null)
        {
            run.Log.Event(LogLevel.Information, "cost", $"run {run.Name}: {cost}",
                ("run", run.Name), ("uploadBytes", cost.UploadBytes), ("memoryBytes", cost.MemoryBytes));
        }
    }

    /// <summary>Counts a follow-up that all sites have answered.</summary>
    public void Observe(Query followUp, FollowUpEnd end) =>
        (_purpose, _queries) = end == FollowUpEnd.Summed ? (followUp.Purpose, _queries + 1) : (_purpose, _queries);

    public void Observe(Instant now, RunEvent happened)
    {
        switch (happened)
        {
            case RunEvent.WaitingForMembers { Missing: { } missing } when _purpose is null:
                // This is not a failure: the sites are still connecting for this leader's first round.
                string names = string.Join(", ", cohort.NamesOf(missing));
                run.Log.Event(LogLevel.Information, "connecting", $"waiting for {names} to connect", ("sites", names));
                break;
            case RunEvent.WaitingForMembers { Missing: { } missing }:
                LogWait(run, RunNotice.SitesMissing.Create(cohort, missing, run.Options));
                break;
            case RunEvent.RoundStarted started:
                (_purpose, _queries) = (started.Plan.Query!.Purpose, 1);
                _others.Observe(now, happened);
                break;
            case RunEvent.RoundCommitted { Record: { IsRegrouping: true } record }:
                LogChange(record);
                break;
            case RunEvent.RoundCommitted { Record.Cohort: [] }:
                // In a region, this round has only recorded the next query, so there is nothing to log.
                break;
            case RunEvent.RoundCommitted { Record: var record }:
                LogRound(record);
                break;
            case RunEvent.RoundFailed failed:
                // Debug level only: the next message names the missing or refusing site.
                run.Log.Event(LogLevel.Debug, "round-failed", $"round {failed.Round}, attempt {failed.Attempt} failed: "
                    + $"{failed.Reason}",
                    ("round", failed.Round.Value), ("attempt", failed.Attempt), ("reason", failed.Reason));
                break;
            default:
                _others.Observe(now, happened);
                break;
        }
    }

    private void LogChange(RoundRecord record)
    {
        string sites = string.Join(", ", record.Attendance!.Cohort
            .Select(seat => cohort.NameOf(seat.Client) + (seat.Stride > 1 ? $" (now 1/{seat.Stride} of its work)" : "")));
        string left = string.Join(", ", cohort.NamesOf(record.Cohort));
        run.Log.Event(left is "" ? LogLevel.Information : LogLevel.Warning, "cohort",
            $"run {run.Name} continues with {sites}{(left is "" ? "" : $", and without {left}")}",
            ("run", run.Name), ("round", record.Round.Value), ("sites", sites), ("without", left));
    }

    private void LogRound(RoundRecord record)
    {
        bool isRoutine = run.Options.TrainsModel && _loggedAt is { } at
            && run.Time.GetElapsedTime(at) < TreesInterval;
        _loggedAt = isRoutine ? _loggedAt : run.Time.GetTimestamp();
        double seconds = (record.ClosedAt - record.StartedAt).TotalSeconds;
        run.Log.Event(isRoutine ? LogLevel.Debug : LogLevel.Information, "round",
            $"round {record.Round}  {_purpose}  {Figures.Count(record.Accepted.Count, "answer")}  {Figures.Seconds(seconds)}"
                + IterationText.Metrics(_iteration) + (_left is { } left ? $"  {left}" : ""),
            ("round", record.Round.Value), ("purpose", _purpose), ("counted", record.Accepted.Count), ("seconds", seconds),
            ("model", record.NextModel.ToString()), ("epoch", record.Epoch.Value), ("queries", _queries),
            ("secondsLeft", _left?.Seconds));
    }
}
