namespace FedActors.Seed.Operations;

/// <summary>Lists the runs in the store, with each run's state as known to this seed node.</summary>
internal sealed class RunCatalog(SeedState state, StoreConnection connection, string seed)
{
    /// <summary>The run in this seed node's configuration file. It is stored only after the sites have agreed on their columns.</summary>
    public FederationOptions? OwnRun { get; set; }

    /// <exception cref="IOException">The store has not been reached yet.</exception>
    public FederationStore Store => connection.Store;

    /// <summary>
    /// Opens the journal for reading. No lease is needed, because lease ownership is checked only when appending.
    /// </summary>
    public IRoundJournal Journal() => Store.OpenJournal(new SeedIncarnation(seed, Guid.Empty));

    public RegisteredRun? Find(string run) => Store.Runs.Find(run);

    /// <summary>
    /// Whether the name identifies an internal sub-run, which sums column statistics or test scores, or trains a validation fold.
    /// </summary>
    public static bool IsOfTotals(string run) => SubRuns.IsSubRun(run);

    /// <summary>Returns how a run ended, or null if it is not known to have ended.</summary>
    public RunEnd? EndOf(string run) => state.Find(run) is { } led ? led.EndOf(run) : Store.ConcurrentRuns.EndOf(run);

    /// <summary>Returns the queued runs, next one first.</summary>
    public IReadOnlyList<string> Queued() =>
        [.. StartedRuns.After(Store, state.Queue.RunId).Where(run => !run.HasBegun).Select(run => run.RunId)];

    public IReadOnlyList<RunRow> Rows()
    {
        IRoundJournal journal = Journal();
        IReadOnlyList<RegisteredRun> all = Store.Runs.All();
        IReadOnlySet<string> concurrent = Store.ConcurrentRuns.All();
        IReadOnlyList<string> active = Store.ConcurrentRuns.Active(), queued = Queued();
        return [.. all.Select(run =>
        {
            RunRow row =
                RowOf(run, journal.Last(run.RunId)?.Round.Value ?? 0) with { IsConcurrent = concurrent.Contains(run.RunId) };
            if (!state.IsLeading || IsOfTotals(run.RunId))
            {
                return row;
            }

            RunStatus? led = state.Find(run.RunId)?.Status();
            return led is not null
                ? row with { State = led is { Phase: "ended", IsFailing: true } ? "failed" : led.Phase, Detail = led.Detail }
                : queued.Contains(run.RunId) ? row with { State = "queued" }
                : active.Contains(run.RunId) || run.RunId == state.Queue.RunId ? row with { State = "waiting" }
                : row with { State = row.IsConcurrent && EndOf(run.RunId)?.Reason == RunEndReason.Failed ? "failed" : "ended" };
        })];
    }

    /// <summary>
    /// Returns a run's status on the leader, from memory if it is active and otherwise from the store. Null if there is no such
    /// run.
    /// </summary>
    public RunStatus? StatusOf(string run)
    {
        RunProgress? led = state.Find(run);
        if (led?.Status() is { } status)
        {
            return status;
        }

        if (OptionsOf(run) is not { Run: var options, Study: var study })
        {
            return null;
        }

        RoundRecord? last = Journal().Last(run);
        RunEnd? end = Store.ConcurrentRuns.EndOf(run);
        bool isActive = Store.ConcurrentRuns.Active().Contains(run);
        RunNotice? notice = end is null ? null : new RunNotice.Ended(end, IsStarted: true, IsStudy: study is not null);
        bool isQueued = Queued().Contains(run);

        // Look the run up again, because it may have been dequeued and started since the first lookup.
        (string phase, string? detail) = isActive || (led ?? state.Find(run)) is not null ? ("waiting", null)
            : isQueued ? ("waiting", $"it is queued behind run {state.Queue.RunId}")
            : ("ended", notice?.Cause);
        return new RunStatus(
            run, WishOf(Find(run)?.Wish ?? RunWish.Run), phase, last?.Round.Value ?? 0, study is null ? options.RoundsMax : 0, null,
                last?.Metrics.Loss,
            last?.Metrics.Accuracy, last?.Privacy?.Epsilon, options.Privacy?.EpsilonMax, options.Privacy?.Delta, detail,
                last?.Metrics.MeasuredOn)
        {
            Measured = last?.Metrics,
            IsStudy = study is not null,
            Next = notice is null ? null : ConcurrentAdvice.For(run, notice.Next, end),
            IsFailing = notice is { IsFailure: true },
            IsConcurrent = isActive || end is not null,
        };
    }

    /// <summary>
    /// Returns a run's settings with an unused run name, for an operator to edit. Returns an empty string if the settings are
    /// unknown.
    /// </summary>
    /// <param name="run">The run, or null for the queue's current run.</param>
    public string NextSettings(string? run = null) => OptionsOf(run ?? state.Queue.RunId) is { } options
        ? NextRun.Settings(options, Store.Runs.All().Select(known => known.RunId).ToHashSet()) : "";

    public static RunRow RowOf(RegisteredRun run, int committed) =>
        new(run.RunId, WishOf(run.Wish), committed, run.CreatedAt, run.Configuration.ToString(), run.InitialModel.ToString());

    private static string WishOf(RunWish wish) => wish.ToString().ToLowerInvariant();

    /// <summary>Returns a run's options, or null if there is no such run.</summary>
    public FederationOptions? OptionsOf(string run) => OwnRun?.Name == run ? OwnRun
        : Find(run) is { } known ? StartedRuns.Read(known.Settings, $"settings of run {run}", Store.Blobs) : null;
}
