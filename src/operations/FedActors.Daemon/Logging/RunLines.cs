namespace FedActors.Daemon.Logging;

/// <summary>
/// Logs a run's events: one line for each round, and one for each node that joins or leaves. Not thread-safe; only the
/// aggregator calls it.
/// </summary>
internal sealed class RunLines(ILogger log, Func<ClientId, string> nameOf, int roundsMax)
{
    // Limits how often rounds are logged, because a run without training can commit hundreds of rounds a second.
    private static readonly TimeSpan RoundLineEvery = TimeSpan.FromMilliseconds(100);

    // The backoff for repeated warnings. A failed commit is retried every second, and a site can decline every round, so a
    // warning is repeated only after a delay that doubles each time.
    private static readonly TimeSpan TroubleAgain = TimeSpan.FromSeconds(10), TroubleAgainMax = TimeSpan.FromMinutes(10);
    private const int ToldMax = 1000;

    private readonly Dictionary<string, (Instant SaidAt, TimeSpan Wait, int Unsaid)> _told = [];

    // The declined tasks. They are tracked here because a round's record does not distinguish lost sites from sites that
    // declined.
    private readonly HashSet<TaskKey> _declined = [];
    private readonly HashSet<string> _metricProblems = [];
    private RunEvent? _previous;
    private string? _storeTrouble;
    private (RoundNumber Round, string Reason) _failure;
    private Instant? _lastRoundLine;
    private int _members;
    private int _roundsUnsaid;

    /// <summary>Asks the run's account why a site has missed a round's deadline; null if the run keeps no account.</summary>
    public Func<ClientId, int, IncidentKind>? ExplainOverdue { get; init; }

    public void Observe(Instant now, RunEvent happened)
    {
        (RunEvent? previous, _previous) = (_previous, happened);
        switch (happened)
        {
            // The aggregator reports its wait again whenever it is sent the quorum, changed or not.
            case RunEvent.WaitingForMembers when happened == previous: break;
            case RunEvent.MemberJoined joined:
                _members = joined.Members;
                Say(LogLevel.Information, "joined", $"{nameOf(joined.Client)} joined; {Members()}", ("site", nameOf(joined.Client)), ("members", joined.Members));
                break;
            case RunEvent.MemberLeft left:
                _members = left.Members;
                Say(LogLevel.Information, "left", $"{nameOf(left.Client)} is gone: {left.Reason}; it counts as a "
                    + $"{SiteEvents.Name(IncidentKind.Dropout)}; {Members()}",
                    ("site", nameOf(left.Client)), ("reason", left.Reason), ("members", left.Members));
                break;
            case RunEvent.MemberSilent silent:
                (string kept, string limit) =
                    silent.IsBeforeRounds ? ("place", "until the first round") : ("task", "within the deadline");
                Say(LogLevel.Information, "silent", $"{nameOf(silent.Client)} is silent; it keeps its {kept} for up to "
                    + $"{Figures.Seconds(silent.Patience.TotalSeconds)}, {limit}",
                    ("site", nameOf(silent.Client)), ("seconds", silent.Patience.TotalSeconds));
                break;
            case RunEvent.MemberHeard heard:
                Say(LogLevel.Information, "heard",
                    $"{nameOf(heard.Client)} responds again after {Figures.Seconds(heard.Silence.TotalSeconds)}",
                    ("site", nameOf(heard.Client)), ("seconds", heard.Silence.TotalSeconds));
                break;
            case RunEvent.MemberDescribed { Flaw: { } flaw } described:
                Say(LogLevel.Warning, "not-described", $"the machine description from {nameOf(described.Client)} is ignored: "
                    + $"{flaw}", ("site", nameOf(described.Client)), ("reason", flaw));
                break;
            case RunEvent.MemberUnfit unfit:
                Say(LogLevel.Warning, "unfit", $"{nameOf(unfit.Client)} is not selected: {unfit.Reason}", ("site", nameOf(unfit.Client)), ("reason", unfit.Reason));
                break;
            case RunEvent.MemberEmpty { Reason: { } reason } empty:
                Say(LogLevel.Warning, "unfit", $"{nameOf(empty.Client)} is not selected: {reason}", ("site", nameOf(empty.Client)), ("reason", reason));
                break;
            case RunEvent.WaitingForMembers { Served: not null } turns:
                Say(LogLevel.Information, "waiting", new RunNotice.NextShift(turns.Members, turns.Needed).Cause,
                    ("members", turns.Members), ("needed", turns.Needed));
                break;
            case RunEvent.WaitingForMembers waiting:
                Say(LogLevel.Information, "waiting", $"waiting for nodes: {waiting.Members} of {waiting.Needed} can take part", ("members", waiting.Members), ("needed", waiting.Needed));
                break;
            case RunEvent.WaitingForAbove { Round: { } up }: Say(LogLevel.Debug, "handed-up",
                $"round {up}: the sum was sent to the parent run", ("round", up.Value)); break;
            case RunEvent.SelectionTooSmall selection:
                Say(LogLevel.Warning, "waiting", selection.Describe().TrimEnd('.'));
                break;
            case RunEvent.WaitingForAbove: Say(LogLevel.Information, "waiting", "the region's nodes are connected; waiting for "
                + "the parent run to request a round"); break;
            case RunEvent.RoundStarted started:
                Say(LogLevel.Debug, "round-started", $"round {started.Plan.Round}, attempt {started.Plan.Attempt}: "
                    + $"{started.Plan.Slots.Count} nodes were selected",
                    ("round", started.Plan.Round.Value), ("attempt", started.Plan.Attempt), ("asked", started.Plan.Slots.Count));
                break;
            case RunEvent.ClientsInvited invited:
                Say(LogLevel.Debug, "invited", $"round {invited.Plan.Round}: {invited.Plan.Slots.Count - invited.FirstSlot} "
                    + "more nodes were selected",
                    ("round", invited.Plan.Round.Value), ("asked", invited.Plan.Slots.Count));
                break;
            case RunEvent.ClientAsked asked:
                Say(LogLevel.Debug, "asked", $"round {asked.Key.Round}: {nameOf(asked.Client)} was asked to "
                    + "train", ("round", asked.Key.Round.Value), ("site", nameOf(asked.Client)));
                break;
            case RunEvent.SlotEnded ended: OnSlotEnded(now, ended); break;
            case RunEvent.RoundCommitted committed: OnCommitted(now, committed.Record); break;
            case RunEvent.RoundFailed { HasWrapped: true } failed:
                Say(LogLevel.Information, "round-failed", failed.Reason,
                    ("round", failed.Round.Value), ("attempt", failed.Attempt), ("reason", failed.Reason));
                break;
            case RunEvent.RoundFailed failed:
                Say((failed.Round, failed.Reason) == _failure ? LogLevel.Debug : LogLevel.Warning, "round-failed",
                    $"round {failed.Round}, attempt {failed.Attempt} failed: {DeclineAdvice.Explain(failed)}",
                    ("round", failed.Round.Value), ("attempt", failed.Attempt), ("reason", failed.Reason));
                _failure = (failed.Round, failed.Reason);
                _declined.Clear();
                break;
            case RunEvent.JournalTrouble trouble: OnTrouble(now, trouble); break;
            case RunEvent.UpdateLate late:
                Say(LogLevel.Debug, "late", $"the update from {nameOf(late.Client)} for {late.Key} arrived "
                    + $"late{(late.Counted ? " but was counted" : "")}",
                    ("site", nameOf(late.Client)), ("round", late.Key.Round.Value), ("counted", late.Counted));
                break;
            case RunEvent.SlotReopened reopened:
                Say(LogLevel.Debug, "slot-reopened", $"round {reopened.Key.Round}: {nameOf(reopened.Client)} has reconnected "
                    + "and is resuming its task", ("round", reopened.Key.Round.Value), ("site", nameOf(reopened.Client)));
                break;
            case RunEvent.Paused: Say(LogLevel.Information, "paused", "the run is paused: the current round will finish, but "
                + "no new round will start until the run is resumed"); break;
            case RunEvent.Resumed: Say(LogLevel.Information, "resumed", "the run has been resumed"); break;
        }
    }

    private void OnSlotEnded(Instant now, RunEvent.SlotEnded ended)
    {
        if (ended.Outcome == SlotOutcome.Declined)
        {
            _declined.Add(ended.Key);
        }

        (string site, string outcome) = (nameOf(ended.Client), OutcomeText.Name(ended.Outcome));
        string detail = ended.Detail is { Length: > 0 } given ? $": {given}" : "";
        int? unsaid = ended.Outcome is SlotOutcome.Refused or SlotOutcome.Declined ? News(now, $"{site} {outcome}{detail}") : null;
        Say(unsaid is null ? LogLevel.Debug : LogLevel.Warning, "slot-ended",
            $"round {ended.Key.Round}: {site} "
            + $"{outcome}{detail}{(unsaid > 0 ? $" (repeated {Figures.Count(unsaid.Value, "time")})" : "")}",
            ("round", ended.Key.Round.Value), ("site", site), ("outcome", OutcomeText.Key(ended.Outcome)), ("detail", ended.Detail));
    }

    private void OnTrouble(Instant now, RunEvent.JournalTrouble trouble)
    {
        // The failure reason usually ends with a recommended action, so no advice is appended to the warning.
        _storeTrouble = trouble.Reason;
        if (News(now, trouble.Reason) is not null)
        {
            Say(LogLevel.Warning, "store-trouble", $"round {trouble.Round} is not committed yet, because the write to the store "
                + $"failed: {trouble.Reason}",
                ("round", trouble.Round.Value), ("reason", trouble.Reason));
        }
    }

    /// <summary>
    /// Returns the number of times that this warning was suppressed since it was last logged, or null if it must be suppressed
    /// again.
    /// </summary>
    private int? News(Instant now, string trouble)
    {
        TimeSpan wait = TroubleAgain;
        int unsaid = 0;
        if (_told.TryGetValue(trouble, out (Instant SaidAt, TimeSpan Wait, int Unsaid) told))
        {
            if (now - told.SaidAt < told.Wait)
            {
                _told[trouble] = told with { Unsaid = told.Unsaid + 1 };
                return null;
            }

            wait = told.Wait * 2 < TroubleAgainMax ? told.Wait * 2 : TroubleAgainMax;
            unsaid = told.Unsaid;
        }
        else if (_told.Count == ToldMax)
        {
            _told.Clear();
        }

        _told[trouble] = (now, wait, 0);
        return unsaid;
    }

    private void OnCommitted(Instant now, RoundRecord record)
    {
        if (_storeTrouble is { } over)
        {
            _told.Remove(over);
            _storeTrouble = null;
        }

        int round = record.Round.Value;
        int declined = record.Dropouts.Count(slot => _declined.Contains(new TaskKey(record.Round, record.Attempt, slot))), lost = record.Dropouts.Count - declined;
        _declined.RemoveWhere(key => key.Round.Value <= round);
        if (record.Metrics.Problem is { } problem && _metricProblems.Count < ToldMax && _metricProblems.Add(problem))
        {
            problem = NumberedSites.WithNames(problem, site => nameOf(new ClientId(site)));
            Say(LogLevel.Warning, "metrics-trouble", $"round {round}: {problem}", ("round", round), ("reason", problem));
        }

        if (record.Return is { } returned)
        {
            Say(LogLevel.Information, "model-return", $"round {round}: {returned.Describe()}",
                ("round", round), ("to", returned.To));
        }

        if (_lastRoundLine is { } last && now - last < RoundLineEvery && round < roundsMax)
        {
            _roundsUnsaid++;
            return;
        }

        _lastRoundLine = now;
        int carried = record.Carried;
        var updates = new UpdateCount(record.Accepted.Count - carried, carried, record.Cohort.Count);
        RoundMetrics metrics = record.Metrics;
        double? accuracy = metrics.Accuracy, loss = metrics.Loss;
        double seconds = (record.ClosedAt - record.StartedAt).TotalSeconds;
        IncidentKind[] overdue =
            [.. record.Stragglers.Select(slot => ExplainOverdue?.Invoke(record.Cohort[slot], round) ?? IncidentKind.Straggler)];
        int CountOverdue(IncidentKind kind) => overdue.Count(each => each == kind);
        string missing = SiteEvents.Count(
            CountOverdue(IncidentKind.Straggler), CountOverdue(IncidentKind.Silent), lost + CountOverdue(IncidentKind.Dropout),
            declined);
        long rows = metrics.MeasuredOn == "train" ? record.Accepted.Sum(update => update.Examples) : 0;
        string on = MetricText.RowsOfRound(metrics.MeasuredOn, rows == 0 ? null : rows) is { } measured ? $"on {measured}  " : "";
        string spent = record.Privacy is { } privacy ? $"  epsilon {Figures.Epsilon(privacy.Epsilon)}" : "";
        string named = (metrics.ValidationLoss is { } validated ? $"; validation loss {Figures.Loss(validated)}" : "")
            + (metrics.Named.Trained().ByLabel() is { } trained ? $"; {MetricText.Named(trained)}" : "")
            + (PooledMetrics.Of(round, metrics) is { } tested ? $"; {MetricText.Named(tested.Metrics.ByLabel(), tested.Round, tested.Sites)}" : "");
        named += record.HasFittedLayer ? "; last layer fitted to the sites' sums" : "";
        string unsaid = _roundsUnsaid > 0 ? $"  ({Figures.Count(_roundsUnsaid, "round")} before it not shown)" : "";
        Say(LogLevel.Information, "round",
            $"round {round} of {roundsMax}  {Figures.Quality(accuracy, loss)}  {on}counted "
            + $"{updates.Fraction}{(record.CentresBehind is { } centres ? $" ({centres} sites)" : "")}{missing} "
            + $" nodes {_members}{spent}  {Figures.Seconds(seconds)}{named}{unsaid}",
            ("round", round), ("rounds", roundsMax), ("accuracy", accuracy), ("loss", loss), ("measuredOn", metrics.MeasuredOn), ("counted", record.Accepted.Count - carried), ("carried", carried),
            ("asked", record.Cohort.Count), ("late", record.Stragglers.Count), ("vanished", record.Dropouts.Count), ("declined", declined), ("refused", record.Refused.Count),
            ("members", _members), ("seconds", seconds), ("model", record.NextModel.ToString()), ("epoch", record.Epoch.Value),
            ("epsilon", record.Privacy?.Epsilon), ("validationLoss", metrics.ValidationLoss));
        _roundsUnsaid = 0;
    }

    private string Members() => Figures.Count(_members, "node");

    private void Say(LogLevel level, string happened, string text, params ReadOnlySpan<(string Name, object? Value)> fields) =>
        log.Event(level, happened, text, fields);
}
