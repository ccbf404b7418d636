namespace FedActors.Core.Regions;

/// <summary>
/// The schedule of a region, whose parent run requests each round and computes the models. In each round, the region sends its
/// sum to the parent, and the round ends when the parent sends the next model.
/// </summary>
internal sealed class RegionSchedule(RunMachine run, bool masksUpdates) : SynchronousSchedule(run)
{
    // The fraction of the parent round's remaining time that the region's round may use. The rest is reserved for uploading the
    // region's sum.
    private const double TimeShare = 0.8;

    private RegionTask? _task;
    private Instant _until;
    private bool _isModelStored;
    private ClosedRound? _closed;

    // The region size last reported to the parent run, and the inputs from which that size was computed.
    private RegionSize? _size;
    private long _examples;
    private (long Changes, bool IsPaused) _announcedFor;
    private RoundOptions _announcedWith = run.Options;

    /// <summary>The maximum time that a region may take to start a task, including time for its sites to reconnect.</summary>
    private TimeSpan BeginMax => Run.Options.ReconnectGrace + Run.Options.ReconveneMax + Run.Options.RetryDelay;

    public override void OnStarted(Instant now, RunInput.Start start) => _closed = start.Closed;

    public override bool TryHandle(Instant now, RunInput input)
    {
        switch (input)
        {
            case ParentTask asked: OnTask(now, asked); return true;
            case RunInput.ForRound { Input: RoundInput.ModelTaken taken }: OnModelStored(now, taken); return true;
            case RunInput.TimerDue { Timer: RunTimer.TaskAbove }: DeclineIfNotBegun(); return true;
            default: return false;
        }
    }

    // The methods below handle a task and its model from the parent run.

    private void OnTask(Instant now, ParentTask asked)
    {
        // Any pending retry belongs to the previous task.
        Run.CancelRetry();
        (_task, _isModelStored) = (asked.Task, false);
        if (asked.Task is { } task)
        {
            _until = now + (task.TimeLeft * TimeShare);
            Run.Effects.Add(new RoundEffect.SetTimer(RunTimer.TaskAbove, BeginMax));
            Run.Effects.Add(new RegionEffect.TakeModel(task.Model, asked.Model!));
        }
        else if (Run.Round is { } open && RegionRound.Of(open.Plan).NextModel is null)
        {
            Run.StepRound(now, new RoundInput.Abandon("the parent run is no longer waiting for this region"));
        }
    }

    /// <summary>
    /// Called after the global model of the parent run's new task has been stored. The region's open round ends with that
    /// model, unless the parent run has continued without this region.
    /// </summary>
    private void OnModelStored(Instant now, RoundInput.ModelTaken taken)
    {
        if (_task is not { } task || task.Model != taken.Model)
        {
            return;
        }

        if (taken.Trouble is { } failure)
        {
            Decline(failure);
            return;
        }

        _isModelStored = true;
        if (Run.Round is not { } open || RegionRound.Of(open.Plan) is not { Task: { } before, NextModel: null })
        {
            return;
        }

        bool isHandedUp = open.Phase == RoundPhase.Closing;
        if (!before.AsksTheSameAs(task))
        {
            // The parent's attempt may have failed after counting the sum. In that case, the parent requests the same round
            // again.
            bool hasCounted = isHandedUp && task.Round != before.Round && task.LastCounted == before.Round;
            Run.StepRound(now, hasCounted
                ? new RoundInput.NextGiven(task.Model)
                : new RoundInput.Abandon("the parent run has continued without this region"));
        }
        else if (isHandedUp)
        {
            Run.StepRound(now, new RoundInput.AskAgain());
        }
    }

    // The methods below start a round. The region's rounds use the parent run's round numbers.

    public override void StartRound(Instant now)
    {
        if (_task is not { } task || !_isModelStored)
        {
            return;
        }

        RoundNumber round = Run.Committed.Next;
        if (Run.Committed == RoundNumber.Initial)
        {
            // A region's initial model is the first model received from the parent run.
            Run.Model = HandedUpFor(round)?.Record.Model ?? task.Model;
        }

        if (round.CompareTo(task.Round) < 0)
        {
            Run.Begin(PlanMissed(round, task, now), now);
        }
        else if (task.End is { } reason)
        {
            Run.Stop(RunEndReason.RoundsDone, reason);
        }
        else if (Validate(task, now) is { } error)
        {
            Decline(error);
        }
        else if (PlanRound(now) is { } plan)
        {
            Run.Begin(AsAsked(plan, task), now);
        }
    }

    /// <summary>Returns the reason why no round can be started for the task, or null if one can.</summary>
    private string? Validate(RegionTask task, Instant now) =>
        Run.Committed.Next != task.Round || Run.Model != task.Model
            ? $"the task for round {task.Round} starts from model {task.Model.Short}, but this region is at round "
                + $"{Run.Committed} with model {Run.Model.Short}; if the parent run was restarted, give it another name"
        : task.Order is not null && (task.Masked is not null) != masksUpdates
            ? $"the parent run {(masksUpdates ? "expects unmasked sums" : "masks sums")}, but this region "
                + $"{(masksUpdates ? "masks updates" : "does not mask updates")}; aggregation.encryption must be the same for "
                + "both"
        : now >= _until ? "there is not enough time left for this region to run a round"
        : null;

    /// <summary>Restricts the region's plan to the bounds that the parent run has set.</summary>
    private RoundPlan AsAsked(RoundPlan plan, RegionTask task)
    {
        // Limit the round to the announced size, because the parent's sum has no capacity for sites that joined the region
        // afterwards.
        long examplesMax = task.Order?.ExamplesMax ?? task.ExamplesMax, weightMax = task.Order?.WeightMax ?? long.MaxValue;
        var slots = new List<PlannedSlot>(plan.Slots.Count);
        foreach (PlannedSlot slot in plan.Slots)
        {
            long weight = Run.Setting.WeightOf(slot.ExamplesMax);
            if (slot.ExamplesMax <= examplesMax && weight <= weightMax)
            {
                slots.Add(slot);
                (examplesMax, weightMax) = (examplesMax - slot.ExamplesMax, weightMax - weight);
            }
        }

        return plan with
        {
            Ending = new RegionRound(task),
            Seed = task.RunSeed,
            Slots = slots,
            UploadsWanted = Math.Min(plan.UploadsWanted, slots.Count),
            Deadline = _until,
            Scale = task.Order?.Scale ?? plan.Scale,
            Local = task.Local,

            // With secure aggregation, the region's sum is masked again and added to the parent's sum, so both levels must use
            // the same ring encoding.
            Masked = task is { Order: not null, Masked: { } parent } && plan.Masked is { } own
                ? own with { Setting = own.Setting with { Encoding = parent.Setting.Encoding } }
                : plan.Masked,
        };
    }

    /// <summary>
    /// Plans an empty round for a parent round that this region missed, or for which an earlier aggregator has already sent the
    /// sum.
    /// </summary>
    private RoundPlan PlanMissed(RoundNumber round, RegionTask next, Instant now) => new()
    {
        Round = round,
        Attempt = Run.NextAttempt(),
        Model = Run.Model,
        Ending = new RegionRound(Task: null) { NextModel = next.Model, Closed = HandedUpFor(round) },
        Slots = [],
        UploadsWanted = 0,
        UploadsMin = 0,
        StartedAt = now,
        Deadline = now + Run.Options.Deadline,
        Scale = next.Order?.Scale ?? FixedPointScale.For(1, 1, 1),
        Local = next.Local,
    };

    /// <summary>
    /// Returns the stored record of the given round if an earlier aggregator sent the round's sum and the parent run counted
    /// it; otherwise null.
    /// </summary>
    private ClosedRound? HandedUpFor(RoundNumber round) =>
        _closed?.Record.Round == round && _task!.LastCounted == round ? _closed : null;

    // The methods below decline a task for which the region has no sum.

    public override void OnFailed(Instant now, RoundMachine failed)
    {
        if (RegionRound.Of(failed.Plan).Task is { } asked && _task?.AsksTheSameAs(asked) != true)
        {
            return;
        }

        if (Run.Attempt >= Run.Options.AttemptsMax)
        {
            Decline($"the region's round {ShownText.Failed(Run.Attempt)}; last failure: {failed.FailureReason}");
        }
        else
        {
            base.OnFailed(now, failed);
        }
    }

    /// <summary>
    /// Declines a task that the region has not started in time, so that the parent run continues with the other sites.
    /// </summary>
    private void DeclineIfNotBegun()
    {
        if (_task is not { End: null } || (Run.Round is { } open && RegionRound.Of(open.Plan).Task is not null))
        {
            return;
        }

        if (Run.Round is not null || Run.WaitsForRetry)
        {
            // The region is still catching up or waiting to retry, so extend the timeout.
            Run.Effects.Add(new RoundEffect.SetTimer(RunTimer.TaskAbove, BeginMax));
            return;
        }

        int needed = Math.Max(Run.Options.UploadsMin, Run.Options.MembersMin);
        Decline(Run.IsPaused ? "the region is paused"
            : $"{Run.Roster.Available().Length} of the region's sites are available; {needed} are needed");
    }

    private void Decline(string reason)
    {
        if (_task is { } task)
        {
            _task = null;
            Run.Effects.Add(new RegionEffect.DeclineTask(task, reason));
        }
    }

    // The methods below report the region's size to the parent run, first when its sites have joined and then after every
    // change.

    public override void OnStepEnded(Instant now)
    {
        bool isAnnounced = _announcedFor == (Run.Members.Changes, Run.IsPaused) && ReferenceEquals(_announcedWith, Run.Options);
        if (Run.End is not null || isAnnounced || (_size is null && IsReconvening(now)))
        {
            return;
        }

        if (_size is null && Run.Roster.Count < Run.Options.MembersMin)
        {
            Run.ReportWaiting(Run.Roster.Count);
            return;
        }

        (_announcedFor, _announcedWith) = ((Run.Members.Changes, Run.IsPaused), Run.Options);
        long[] examples = [.. Run.Roster.Examples];
        Announce(examples, Run.IsPaused ? 0 : SlotsFor(examples.Length));
    }

    /// <param name="examples">The example count of each site.</param>
    /// <param name="asked">
    /// The number of sites that a round would select. If it is 0, the parent run sends no task until the region can start a
    /// round again.
    /// </param>
    private void Announce(long[] examples, int asked)
    {
        RegionSize? size = _size;
        long total = 0;
        if (asked > 0)
        {
            long weightMax = Run.Setting.WeightOf(examples.Max());
            size = new RegionSize(
                asked, weightMax, Math.Min(examples.Sum(each => Run.Setting.WeightOf(each)), asked * weightMax));
            total = Math.Min(examples.Sum(), asked * examples.Max());
        }

        if (size is null || (size, total) == (_size, _examples))
        {
            return;
        }

        if (_size is null)
        {
            Run.Effects.Add(new RoundEffect.Report(new RunEvent.WaitingForAbove(null)));
        }

        (_size, _examples) = (size, total);
        Run.Effects.Add(new RegionEffect.Announce(total, size));
    }
}
