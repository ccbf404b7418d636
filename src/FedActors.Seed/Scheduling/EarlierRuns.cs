namespace FedActors.Seed.Scheduling;

/// <summary>Derives life-cycle records for the runs that seed nodes of earlier releases have stored.</summary>
internal static class EarlierRuns
{
    /// <param name="own">The name of the run in this seed node's settings, or null.</param>
    public static void Adopt(LeaderTerm term, string? own)
    {
        FederationStore store = term.Seed.Store;
        RunRecord[] found = [.. store.EarlierRuns.All().Select(run => RecordOf(term, run, own))];
        RunRecord[] mains = [.. found.Where(record => record.Parent is null)];
        Array.ForEach([.. found.Where(record => record.Parent is not null)], term.Save);

        // Queued runs were led one after another, so an unfinished run that a later one has overtaken must have failed.
        int last = Array.FindLastIndex(mains, record => record.Address == RunAddress.Default);
        foreach ((int at, RunRecord record) in mains.Index())
        {
            bool isOvertaken = at < last && record is { IsConcurrent: false, End: null }
                && !(store.LastEntry(record.Name) is not null && record.Since > mains[last].Since);
            LifecycleState state = !isOvertaken ? record.State
                : record.Owner is null && (record.Name != own || mains[last].Owner is null)
                    ? LifecycleState.Ended.Of(RunEndReason.Stopped) with { IsReplaced = true }
                : LifecycleState.Ended.Of(RunEndReason.Failed, "it ended early under an earlier release, which kept no reason");

            // The last run stays active even if it has ended, because its model may not have been scored.
            if (state is LifecycleState.Ended && at != last)
            {
                term.Archive(record with { State = state });
            }
            else
            {
                term.Save(record);
            }
        }

        store.EarlierRuns.MoveMark();
    }

    private static RunRecord RecordOf(LeaderTerm term, RegisteredRun run, string? own)
    {
        FederationStore store = term.Seed.Store;
        var since = new Instant(StoreClock.Microseconds(store.LastEntry(run.RunId)?.CommittedAt ?? run.CreatedAt));
        if (SubRuns.FromName(run.RunId) is { } child && run.RunId != own)
        {
            return child with { Since = since };
        }

        FederationOptions? options = term.Seed.Options.Federation.Reader.FindStored(run);
        bool isConcurrent = store.EarlierRuns.IsConcurrent(run.RunId);
        RunEnd? done = options is null ? null
            : StoredEnds.Of(store, run,
                (run.RunId == own ? term.Seed.Options.Federation.AsBegun(run) : options).Run, term.Seed.Clock());
        return new RunRecord(run.RunId, StartedRuns.KindOf(options))
        {
            Owner = options is null && run.RunId != own ? "an operator" : options?.Run.StartedBy,
            IsConcurrent = isConcurrent,
            Since = since,
            SitesAtSubmission = store.Sites.All().Count(site => site.FirstSeen <= run.CreatedAt),
            Address = !run.HasBegun ? RunAddress.None : isConcurrent ? RunAddress.Named : RunAddress.Default,
            State = store.EarlierRuns.EndOf(run.RunId) ?? (done is not null ? LifecycleState.Ended.Of(done.Reason, done.Detail)
                : run.Wish == RunWish.Stop ? LifecycleState.Ended.Of(RunEndReason.Stopped)
                : (LifecycleState)new LifecycleState.Queued()),
        };
    }
}
