namespace FedActors.Seed.Lanes;

/// <summary>
/// Reads from the store which runs a leader has to lead, and in which order the queue has them. It serves one term.
/// </summary>
/// <param name="ownTask">The model and strategy of the run in the seed's own file; null if that computes analyses.</param>
internal sealed class RunPlanner(SeedServices seed, SeedTask? ownTask)
{
    // The queue's runs that have been led in this term, or found finished.
    private readonly HashSet<string> _passed = [];
    private bool _hasPlanned;

    private FederationOptions Own => seed.Options.Federation;

    /// <summary>The queue's next run; null if none waits. The first call gives at least the run that was trained last.</summary>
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
    /// A run that an operator has started. One that cannot be read is planned as failed, so that it holds up no other.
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

    /// <summary>The run that the previous leader had opened last, if it has rounds or scores left.</summary>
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
            // The failure of a run that cannot be read has yet to be reported.
            if (run.End is null or { Reason: RunEndReason.Failed })
            {
                return run;
            }

            _passed.Add(run.Options.Name);
        }

        return null;
    }

    /// <summary>While no run waits, operators mean the one that was trained last.</summary>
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
            // The aggregator reports that when it opens the run, as it does settings that differ from the stored ones.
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
