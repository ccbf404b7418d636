namespace FedActors.Seed.Lanes;

/// <summary>
/// Reads from the store which runs the leader must lead, and their order in the queue. One instance serves one term.
/// </summary>
/// <param name="ownTask">
/// The model and strategy of the run in the seed node's configuration file, or null if that run computes analyses.
/// </param>
internal sealed class RunPlanner(SeedServices seed, SeedTask? ownTask)
{
    // The queued runs that have already been led in this term or were found to be finished.
    private readonly HashSet<string> _passed = [];
    private bool _hasPlanned;

    private FederationOptions Own => seed.Options.Federation;

    /// <summary>
    /// Returns the queue's next run, or null if none is waiting. On the first call, returns the most recently trained run
    /// instead of null.
    /// </summary>
    public PlannedRun? NextInQueue()
    {
        RegisteredRun[] started = [.. StartedRuns.Behind(seed.Store, Own.Name)];
        PlannedRun? next = _hasPlanned ? FirstUnfinished(started)
            : Interrupted(started) ?? FirstUnfinished(started) ?? TrainedLast(started);
        _hasPlanned = true;
        if (next is not null)
        {
            _passed.Add(next.Options.Name);
        }

        return next;
    }

    /// <summary>
    /// Plans a run that an operator started. A run with unreadable settings is marked as failed, so that it does not block the
    /// queue.
    /// </summary>
    public PlannedRun Started(RegisteredRun known)
    {
        try
        {
            FederationOptions options = StartedRuns.Read(known.Settings, $"settings of run {known.RunId}", seed.Store.Blobs);
            return Plan(options with { Methods = Own.Methods }, known);
        }
        catch (Exception error) when (error is not StoreException)
        {
            RunOptions named = Own.Run with { RunId = known.RunId, Privacy = null, StartedBy = "an operator" };
            (RunEndReason reason, string detail) = known.Wish == RunWish.Stop ? (RunEndReason.Stopped, StoredEnds.StoppedDetail)
                : (RunEndReason.Failed, $"it cannot be opened: {HostFailure.MessageOf(error).TrimEnd('.')}");
            RunEnd end = StoredEnds.AtLastRound(seed.Store, known.RunId, reason, detail);
            return new PlannedRun(Own with { Name = known.RunId, Run = named, Study = null }) { End = end };
        }
    }

    /// <summary>Returns the last run that the previous leader opened, if that run's rounds or scoring are unfinished.</summary>
    private PlannedRun? Interrupted(RegisteredRun[] started)
    {
        PlannedRun last = Array.FindLast(started, run => run.HasBegun) is { } known ? Started(known) : OwnRun();
        return last.End is not { } end || ScoreStep.IsDue(seed.Store, last.Options, end) ? last : null;
    }

    private PlannedRun? FirstUnfinished(RegisteredRun[] started)
    {
        IEnumerable<PlannedRun> waiting =
            started.Where(run => run.Wish != RunWish.Stop && !_passed.Contains(run.RunId)).Select(Started);
        foreach (PlannedRun run in _passed.Contains(Own.Name) ? waiting : waiting.Prepend(OwnRun()))
        {
            // Also return a run whose settings are unreadable, because its failure has not been reported yet.
            if (run.End is null or { Reason: RunEndReason.Failed })
            {
                return run;
            }

            _passed.Add(run.Options.Name);
        }

        return null;
    }

    /// <summary>Returns the most recently trained run. Operator commands apply to that run while the queue is empty.</summary>
    private PlannedRun TrainedLast(RegisteredRun[] started)
    {
        IRoundJournal journal = seed.Store.OpenJournal(seed.Self);
        long TrainedAt(string run) => journal.Last(run)?.ClosedAt.Microseconds ?? long.MinValue;
        return started.MaxBy(run => TrainedAt(run.RunId)) is { } last && TrainedAt(last.RunId) > TrainedAt(Own.Name)
            ? Started(last) : OwnRun();
    }

    private PlannedRun OwnRun()
    {
        try
        {
            if (seed.Store.Runs.Find(Own.Name) is { } known && Plan(Own, known) is var plan
                && (plan.End is null || plan.End.CommittedRounds == 0 || plan.Options.Configuration == known.Configuration))
            {
                return plan with { Task = ownTask };
            }
        }
        catch (Exception error) when (error is MalformedInputException or HoconException)
        {
            // Ignore the error here: the aggregator reports it when it opens the run, as it does for changed settings.
        }

        return new PlannedRun(Own) { Task = ownTask };
    }

    private PlannedRun Plan(FederationOptions options, RegisteredRun known)
    {
        FederationOptions begun = options is { SitesAgreeOnColumns: true, Study: null } && known.HasBegun
            ? TableTraining.AsBegun(options, known) : options;
        RunEnd? end = StoredEnds.Of(seed.Store, known, begun.Run, seed.Clock());
        return new PlannedRun(end is null ? options : begun) { End = end, HasBegun = known.HasBegun };
    }
}
