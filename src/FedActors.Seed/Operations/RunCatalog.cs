namespace FedActors.Seed.Operations;

/// <summary>Lists the runs in the store, with each run's state as known to this seed node.</summary>
/// <param name="registered">The operations that the module has registered for its kinds of run.</param>
internal sealed class RunCatalog(
    SeedState state, StoreConnection connection, string seed, IEnumerable<IRunOperations> registered)
{
    private static readonly IRunOperations Defaults = new DefaultOperations();

    private readonly IRunOperations[] _operations = [new NetworkOperations(), .. registered];

    /// <summary>The run in this seed node's configuration file, or null.</summary>
    public FederationOptions? OwnRun { get; set; }

    /// <summary>Reads the stored runs of every kind that this seed node has installed.</summary>
    public FederationReader Reader => state.Reader;

    /// <exception cref="IOException">The store has not been reached yet.</exception>
    public FederationStore Store => connection.Store;

    /// <summary>
    /// Opens the journal for reading. No lease is needed, because lease ownership is checked only when appending.
    /// </summary>
    public IRoundJournal Journal() => Store.OpenJournal(new SeedIncarnation(seed, Guid.Empty));

    public RegisteredRun? Find(string run) => Store.Runs.Find(run);

    public RunRecord? RecordOf(string run) => Store.Records.Find(run) ?? (Find(run) is null ? null : SubRuns.FromName(run));

    /// <summary>Returns the refusal for a request for a deleted run's models or results, or null if the run has them.</summary>
    public Problem? Deleted(string run) => RecordOf(run) is not { IsDeleted: true } ? null : new Problem(
        410, Reasons.ModelNotKept,
        $"The models and results of run {run} were deleted, by `fedactors runs delete` or seed-node.retention.",
        Retryable: false);

    /// <summary>Returns the runs that have not ended, in the order of submission.</summary>
    public IReadOnlyList<RunRecord> Active() =>
        [.. Store.Records.List(new RunFilter { State = "active" }).Select(entry => entry.Record!)];

    /// <summary>Returns the runs that have not been offered to sites, next one first.</summary>
    public IReadOnlyList<string> Queued() => [.. Active().Where(run => run.Address == RunAddress.None).Select(run => run.Name)];

    public IReadOnlyList<RunRow> Rows(RunFilter filter) => [.. Store.Records.List(filter).Select(RowOf)];

    public RunRow RowOf(string run) => RowOf(new RunEntry(Find(run)!, RecordOf(run), Store.LastEntry(run)?.Round.Value ?? 0));

    /// <summary>Returns a run's status from memory or else from the store. Null if there is no such run.</summary>
    public RunStatus? StatusOf(string run) => FindSnapshot(run)?.RenderStatus();

    /// <inheritdoc cref="StatusOf"/>
    public RunSnapshot? FindSnapshot(string run) => state.Find(run)?.TakeSnapshot() ?? Load(run)?.TakeSnapshot();

    /// <summary>Reads a run's progress from the store. Null if there is no such run.</summary>
    public RunProgress? Load(string run)
    {
        if (Find(run) is not { } known)
        {
            return null;
        }

        FederationOptions options = (OwnRun?.Name == run ? OwnRun.AsBegun(known) : FindOptions(known))
            ?? StartedRuns.Unreadable(run);
        var progress = new RunProgress(() => state.Now, state.Time, options, state.Idle.Exports) { Record = RecordOf(run) };
        progress.Lead(default);
        progress.Change(Store.Steering.Of(run));
        progress.Resume(default, StoredEnds.LastOf(Store, run), known.Wish);
        if (progress.Record?.End is { } end)
        {
            progress.End(StoredEnds.AtLastRound(Store, run, end.Reason, LifecycleText.ExplainEnd(end)));
        }

        return progress;
    }

    /// <summary>
    /// Returns a run's settings with an unused run name, for an operator to edit. Returns an empty string if the settings are
    /// unknown.
    /// </summary>
    /// <param name="run">The run, or null for the queue's current run.</param>
    public string NextSettings(string? run = null) => OptionsOf(run ?? state.Current.RunId) is { } options
        ? NextRun.Settings(options, name => Find(name) is not null) : "";

    public RunRow RowOf(RunEntry entry)
    {
        RegisteredRun run = entry.Run;
        var row = new RunRow(run.RunId, run.Wish, entry.Committed, run.CreatedAt, $"{run.Configuration}", $"{run.InitialModel}");
        if (entry.Record is not { } record)
        {
            return row;
        }

        row = RunLife.Add(row, record, row.Committed) with { IsConcurrent = record.IsConcurrent };
        if (!state.IsLeading || record.Parent is not null)
        {
            return row;
        }

        if (record.End is { } end)
        {
            RunPhase phase = end.IsResumable ? RunPhase.Failed : RunPhase.Ended;
            return row with { State = phase, Detail = LifecycleText.DescribeOutcome(record, row.Committed) };
        }

        bool isHalted = record.State is LifecycleState.Waiting or LifecycleState.Paused;
        RunStatus? status = isHalted ? StatusOf(run.RunId) : state.Find(run.RunId)?.Status();
        return row with
        {
            State = ChoosePhase(record, status),
            Detail = status?.Detail,
            Next = status?.Next,
            WaitsFor = status?.WaitsFor ?? row.WaitsFor,
        };
    }

    /// <summary>Returns a run's options, or null if there is no such run.</summary>
    public FederationOptions? OptionsOf(string run) => OwnRun?.Name == run ? OwnRun
        : Find(run) is { } known ? StartedRuns.OptionsOf(Reader, Store, known) : null;

    /// <summary>Returns null if there is no such run, or if this release cannot read its settings.</summary>
    public FederationOptions? FindOptions(string run)
    {
        if (OwnRun?.Name == run)
        {
            return OwnRun;
        }

        return Find(run) is { } known ? FindOptions(known) : null;
    }

    /// <summary>Returns null if this release cannot read the run's settings.</summary>
    public FederationOptions? FindOptions(RegisteredRun run) => Reader.FindStored(run);

    /// <summary>The operations that were registered last take a run that several handle.</summary>
    public IRunOperations FindOperations(FederationOptions run) =>
        Array.FindLast(_operations, each => each.Handles(run)) ?? Defaults;

    /// <summary>A network keeps its models even if this release cannot read its settings.</summary>
    public IRunOperations FindOperations(string run)
    {
        if (FindOptions(run) is { } options)
        {
            return FindOperations(options);
        }

        return RecordOf(run) is { Kind.TrainsInRounds: false } ? Defaults : FindOperations(StartedRuns.Unreadable(run));
    }

    private static RunPhase ChoosePhase(RunRecord active, RunStatus? status)
    {
        if (active is { IsConcurrent: false, Address: RunAddress.None })
        {
            return RunPhase.Queued;
        }

        // A run that has been reopened can still have the status of its earlier end.
        return status is { Phase: not RunPhase.Ended } ? status.Phase : RunPhase.Waiting;
    }

    /// <summary>Returns the findings on sites that never came or have failed, or that the run could not take in.</summary>
    public IEnumerable<Finding> ListAbsences(string run)
    {
        RunRecord? record = RecordOf(run);
        IEnumerable<Finding> failed = record?.Failures?.OrderBy(site => site.Key, StringComparer.Ordinal)
            .Select(site => new Finding.NodeFailed(site.Key, site.Value)) ?? [];
        IEnumerable<Finding> others = failed.Concat(ListRefusals(run));
        return record?.ShortStart is { } start ? others.Prepend(new Finding.BeganWithout(start.Missing)) : others;
    }

    /// <inheritdoc cref="IRunOperations.ListRefusals"/>
    public IEnumerable<Finding> ListRefusals(string run) => FindOperations(run).ListRefusals(Store, run);

    private sealed class DefaultOperations : IRunOperations
    {
        public bool Handles(FederationOptions run) => true;
    }
}
