namespace FedActors.Storage.Audit;

/// <summary>
/// A read-only audit of a whole store. It verifies that records are unmodified and form a chain, that each was committed by the
/// leader of its epoch, that referenced models are intact, and that receipts and privacy charges are correct. It also
/// recomputes the metrics that can be recomputed.
/// </summary>
internal static class StoreAudit
{
    /// <summary>The maximum number of findings in a report. Further findings are only counted.</summary>
    public const int FindingsMax = 1_000;
    private const int BatchRounds = 256;

    /// <summary>Checks either all runs in a store or a single run.</summary>
    /// <param name="runId">The only run to check; null for all.</param>
    /// <param name="settingsOf">Parses a run's stored settings; null to skip the checks that need them.</param>
    /// <param name="progress">Called periodically with the number of rounds checked; may be null.</param>
    /// <param name="signerFlaw">
    /// Returns the reason why a receipt's certificate does not belong to its site; null to skip this check.
    /// </param>
    public static AuditReport Check(
        FederationStore store, string? runId = null, Func<RegisteredRun, StoredSettings>? settingsOf = null, Action<long>? progress = null,
        Func<SignedReceipt, string?>? signerFlaw = null)
    {
        var notes = new AuditNotes(FindingsMax);

        // Determine the set of rounds before reading anything else, because a seed node may still be writing.
        Dictionary<string, RoundNumber> ends = store.JournalRuns().Where(run => runId is null || run == runId).ToDictionary(run => run, run => store.LastEntry(run)!.Round);
        var models = new ModelAudit(store, notes);
        models.CheckBlobs();
        var receipts = new ReceiptAudit(store, notes, signerFlaw);
        Dictionary<long, LeaseTerm> terms = store.Terms().ToDictionary(term => term.Epoch.Value);
        Dictionary<string, RegisteredRun> registered = store.Runs.All().ToDictionary(run => run.RunId);
        Dictionary<string, StoredSettings>? read = settingsOf is null ? null : registered.ToDictionary(run => run.Key, run => settingsOf(run.Value));
        var ledger = new LedgerAudit(store, notes, read is null ? null : new SettingsByEpoch(store.Runs, registered, read, settingsOf!).Of);
        if (runId is not null && ends.Count == 0)
        {
            notes.Warning(runId, null, registered.ContainsKey(runId) ? "the run has no committed round yet." :
                "the store has no such run.");
        }

        long rounds = 0;
        Epoch greatest = default;
        foreach ((string run, RoundNumber end) in ends)
        {
            RegisteredRun? settings = registered.GetValueOrDefault(run);
            CheckSettings(run, settings, read?.GetValueOrDefault(run), notes);
            var audit = new RunAudit(run, settings, terms, notes);
            RoundRecord? last = null;
            foreach (JournalEntry entry in Entries(store, run, end))
            {
                greatest = entry.Epoch.CompareTo(greatest) > 0 ? entry.Epoch : greatest;
                last = audit.Check(entry) ?? last;
                if (last?.Round == entry.Round)
                {
                    models.Recompute(last);
                    receipts.Check(last);
                    ledger.Check(last);
                }

                if (++rounds % BatchRounds == 0)
                {
                    progress?.Invoke(rounds);
                }
            }

            if (last is not null && !(store.HasRecords && store.Records.Find(run) is { IsDeleted: true }))
            {
                models.CheckLast(last);
            }
        }

        CheckLease(store.Lease.Look(), greatest, terms, notes);
        progress?.Invoke(rounds);
        return new AuditReport(notes.Findings, notes.LeftOut, ends.Count, rounds, models.Blobs, models.RoundsRecomputed, receipts.Receipts, ledger.Charges, signerFlaw is not null);
    }

    private static IEnumerable<JournalEntry> Entries(FederationStore store, string run, RoundNumber end)
    {
        for (int from = 1; from <= end.Value;)
        {
            IReadOnlyList<JournalEntry> batch = store.ReadEntries(run, from, BatchRounds);
            foreach (JournalEntry entry in batch.TakeWhile(entry => entry.Round.CompareTo(end) <= 0))
            {
                yield return entry;
            }

            if (batch.Count < BatchRounds)
            {
                yield break;
            }

            from = batch[^1].Round.Value + 1;
        }
    }

    private static void CheckSettings(string run, RegisteredRun? settings, StoredSettings? read, AuditNotes notes)
    {
        if (settings is null)
        {
            notes.Warning(run, null, "the run has committed rounds but is not in the list of runs.");
        }
        else if (read is not null && read.Configuration != settings.Configuration)
        {
            notes.Damage(run, null, $"the stored settings have the digest {read.Configuration.Short}, but the run began with "
                + $"{settings.Configuration.Short}: the settings were changed afterwards.");
        }
    }

    private static void CheckLease(LeaseView lease, Epoch greatest, Dictionary<long, LeaseTerm> terms, AuditNotes notes)
    {
        long known = Math.Max(greatest.Value, terms.Count == 0 ? 0 : terms.Keys.Max());
        if (lease.Epoch.Value < known)
        {
            notes.Warning(null, null, $"the lease has epoch {lease.Epoch}, but epoch {known} was already used: the lease row "
                + $"was deleted or rolled back. The next leader will use epoch {known + 1}.");
        }
    }
}
