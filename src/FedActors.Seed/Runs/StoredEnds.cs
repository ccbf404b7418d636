namespace FedActors.Seed.Runs;

/// <summary>Determines from the store whether and how a run has ended, without starting its aggregator.</summary>
internal static class StoredEnds
{
    public const string ComputedDetail = "its analyses are complete";

    /// <summary>
    /// Returns how the run ended under these options, or null if it has rounds left. Only the journal and the ledger
    /// are consulted.
    /// </summary>
    public static RunEnd? Of(FederationStore store, RegisteredRun known, RunOptions run, Instant now)
    {
        try
        {
            return OfJournal(store, known, run, now);
        }
        catch (MalformedInputException damage)
        {
            return AtLastRound(store, known.RunId, RunEndReason.Failed, $"it cannot be opened: {damage.Message.TrimEnd('.')}");
        }
    }

    private static RunEnd? OfJournal(FederationStore store, RegisteredRun known, RunOptions run, Instant now)
    {
        RoundRecord? last = store.LastEntry(known.RunId)?.Open(store.Name);
        (RunEndReason, string)? end = last is null or { Strategy: QueryBlob.RegionRecordKind } ? null
            : last.Strategy != QueryBlob.RecordKind ? run.CreateRules().EndAfter(last)
            : QueryBlob.IsResult(last) ? (RunEndReason.TargetReached, ComputedDetail) : null;
        end ??= last is null ? null : SpentBudget(store, run, now);
        return end is var (reason, detail)
            ? new RunEnd(reason, last?.Round.Value ?? 0, last?.NextModel ?? known.InitialModel, detail) : null;
    }

    /// <summary>Returns an end-of-run result that refers to the last committed round.</summary>
    public static RunEnd AtLastRound(FederationStore store, string run, RunEndReason reason, string detail) =>
        LastOf(store, run) is { } last ? new RunEnd(reason, last.Round.Value, last.NextModel, detail)
        : new RunEnd(reason, 0, store.Runs.Find(run)?.InitialModel ?? default, detail);

    /// <summary>Returns a run's last round, or null if it has none or the record is damaged.</summary>
    public static RoundRecord? LastOf(FederationStore store, string run) => store.LastEntry(run)?.Read(store.Name).Record;

    private static (RunEndReason, string)? SpentBudget(FederationStore store, RunOptions run, Instant now)
    {
        if (run.TimeBudget is { } budget && now - store.ReadEntries(run.RunId, 1, 1)[0].Open(store.Name).StartedAt >= budget)
        {
            return (RunEndReason.TimeSpent, $"the time budget of {budget.TotalSeconds:0.#} s is spent");
        }

        if (run.Privacy is not { } privacy)
        {
            return null;
        }

        return SecureSumLimits.BudgetSpent(privacy, BudgetOf(store, run)!) is { } spent ? (RunEndReason.BudgetSpent, spent) : null;
    }

    /// <summary>
    /// Returns the privacy budget spent by all runs on this run's population, or null if the run does not use differential
    /// privacy. Reading needs no lease.
    /// </summary>
    public static PrivacyStanding? BudgetOf(FederationStore store, RunOptions run) => run.Privacy is not { } privacy ? null
        : new PrivacyLedger(privacy, run.CohortSize, run.RunId, store.OpenLedger(new("reader", Guid.Empty)).Read(privacy.Population)).Budget;
}
