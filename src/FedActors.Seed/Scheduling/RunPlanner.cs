namespace FedActors.Seed.Scheduling;

/// <summary>Turns stored runs into plans, and submits the run in the seed node's settings like any other.</summary>
/// <param name="ownTask">The model and strategy of that run, if it trains one.</param>
internal sealed class RunPlanner(LeaderTerm term, SeedTask? ownTask, ILogger log)
{
    private readonly SeedServices _seed = term.Seed;
    private readonly FederationStore _store = term.Seed.Store;

    /// <summary>The run in the seed node's settings, or null.</summary>
    public FederationOptions? Own => _seed.Options is { HasRun: true, Upstream: [] } ? _seed.Options.Federation : null;

    /// <summary>
    /// Submits the run in the settings if it is new, and reopens it if its file was corrected or a limit was raised.
    /// </summary>
    public void SubmitOwn()
    {
        if (Own is not { } own)
        {
            return;
        }

        if (own.Model is { Archive: { } file, Code.ArchiveDigest: { } code } && !_store.HasBlob(code)
            && _store.Records.Find(own.Name) is not { IsDeleted: true })
        {
            _store.KeepUpload(code, blob => blob.Write(CodeArchive.Open(file, code).Bytes.Span));
            SeedAudit.WriteOwnStart(_store, own.Name, _seed.Self.Name, code);
        }

        if (_store.Runs.Find(own.Name) is not { } known)
        {
            _store.Records.TryAdd(StartedRuns.Registration(own), StartedRuns.RecordOf(own, _seed.Sites.Roster(), _seed.Clock()));
            return;
        }

        own = own.AsBegun(known);
        bool isSetAlike = own.Configuration == known.Configuration, hasRounds = _store.LastEntry(own.Name) is not null;
        bool isChanged = !isSetAlike || (!hasRounds && own.Model.Code?.ArchiveDigest != known.CodeArchive);
        RunRecord record = _store.Records.Find(own.Name)!;
        ReopenCause? cause = record.End switch
        {
            _ when known.Wish == RunWish.Stop || (isChanged && hasRounds) => null,
            _ when isChanged => ReopenCause.Resubmitted,
            { IsReplaced: true } => ReopenCause.Resubmitted,
            { IsResumable: true } when _seed.Options.ExitWhenRunEnds => ReopenCause.Resumed,
            { Outcome: RunOutcome.Finished } when hasRounds
                && StoredEnds.Of(_store, known, own.Run, _seed.Clock()) is null => ReopenCause.LimitRaised,
            _ => null,
        };
        if (cause is not null)
        {
            Reopen(record, cause.Value, by: null);
        }

        if (isChanged && !hasRounds)
        {
            string before = isSetAlike ? "the same, with other code" : ChangedSettings.Between(known, own);
            _store.Runs.Correct(StartedRuns.Registration(own), _seed.Self, term.Epoch);
            log.Event(
                LogLevel.Warning, "corrected", "the run has no committed round yet, so its settings are replaced by this seed "
                + $"node's; previous settings: {before}", ("before", before));
        }
    }

    /// <summary>Makes an ended run active again. Returns false if the cause does not apply to its outcome.</summary>
    public bool Reopen(RunRecord record, ReopenCause cause, string? by)
    {
        if (record.Reopen(cause, by, _seed.Clock()) is not { } reopened)
        {
            return false;
        }

        bool isTaken = record.Address == RunAddress.Default && _store.Records.Active()
            .Any(other => other.Name != record.Name && _store.Records.Find(other.Name) is { Address: RunAddress.Default });
        term.Save(isTaken ? reopened with { Address = RunAddress.Named } : reopened);
        _seed.State.Forget(record.Name);
        return true;
    }

    /// <summary>
    /// Reads a run's settings. The returned record has ended if the settings are unreadable, if another run has replaced this
    /// one, or if the previous leader committed the last round.
    /// </summary>
    public (PlannedRun Plan, RunRecord Record) Load(RunRecord record)
    {
        RunRecord Ended(LifecycleState.Ended end) =>
            record.End is null ? record with { State = end, Since = _seed.Clock() } : record;
        FederationOptions process = _seed.Options.Federation;
        bool isOwn = record.Name == Own?.Name;
        if (!isOwn && Own is not null && record.Owner is null)
        {
            record = Ended(
                LifecycleState.Ended.Of(RunEndReason.Stopped) with { IsReplaced = true }) with { Address = RunAddress.None };
        }

        // During an upgrade, a leader of an earlier release may have led a run that a standby of this release had registered.
        record = record is { Address: RunAddress.None, Reopenings: [] } && _store.EarlierRuns.EndOf(record.Name) is { } earlier
            ? Ended(earlier) : record;
        try
        {
            RegisteredRun known = _store.Runs.Find(record.Name)
                ?? throw new MalformedInputException($"run {record.Name}", "the run is not in the store.");
            FederationOptions options = isOwn ? process : StartedRuns.ReadToLead(_store, known, process);
            FederationOptions begun =
                known.HasBegun && options is TrainingOptions ? options.AsBegun(known) : options;
            record = record with { Kind = record.End is null ? StartedRuns.KindOf(options) : record.Kind };
            record = (!isOwn || begun.Configuration == known.Configuration)
                && StoredEnds.Of(_store, known, begun.Run, _seed.Clock()) is { } end
                && !ShiftTurns.MayBeOwed(begun.Run, StoredEnds.LastOf(_store, record.Name))
                ? Ended(LifecycleState.Ended.Of(end.Reason, end.Detail)) : record;
            return (_seed.Kinds.Plan(record.End is null ? options : begun) with { Task = isOwn ? ownTask : null }, record);
        }
        catch (Exception error) when (error is not StoreException)
        {
            string detail = $"it cannot be opened: {HostFailure.MessageOf(error).TrimEnd('.')}";
            return (_seed.Kinds.Plan(StartedRuns.Unreadable(record.Name)),
                Ended(LifecycleState.Ended.Of(RunEndReason.Failed, detail)));
        }
    }

    /// <summary>
    /// Returns an alarm if the run in the settings has ended and its file has changed since, which has no effect.
    /// </summary>
    public Alarm? ChangedFile() => Own is { } own && _store.Records.Find(own.Name)?.End is not null
        && BegunRun.Conflict(_store, own.AsBegun(_store.Runs.Find(own.Name)!)) is { } conflict
        ? new Alarm.RunFile(own.Name, conflict) : null;
}
