namespace FedActors.Core.Regions;

/// <summary>
/// The schedule of a region in a computation: it forwards each query of the parent run to the region's sites and returns the
/// sum of their answers. Sites accept only the query named in the last committed record, so each new query is first committed
/// in an empty round.
/// </summary>
/// <remarks>The same query always has the same sum, so a new leader restores no state and queries its sites again.</remarks>
internal sealed class RegionQuerySchedule(RunMachine run, QueryOptions queries) : QuerySchedule(run, queries)
{
    private RegionTask? _task;
    private bool _isStored;
    private (long Changes, long Examples) _announced;

    protected override bool AwaitsDropouts => false;

    public override bool TryHandle(Instant now, RunInput input)
    {
        switch (input)
        {
            case ParentTask asked: OnTask(now, asked); return true;
            case RunInput.ForRound { Input: RoundInput.ModelTaken taken }:
                _isStored |= taken.Model == _task?.Model && taken.Trouble is null;
                if (taken.Model == _task?.Model && taken.Trouble is { } failure)
                {
                    Decline(failure);
                }

                return true;
            default: return base.TryHandle(now, input);
        }
    }

    public override void StartRound(Instant now)
    {
        if (_task is { End: { } reason })
        {
            Run.Stop(RunEndReason.RoundsDone, reason);
            return;
        }

        if (_task is not { Query: { } asked } task || !_isStored)
        {
            ReportMissing(Missing());
            return;
        }

        Query = asked with { Keys = null };
        Run.Model = Run.Committed == RoundNumber.Initial ? task.Model : Run.Model;
        if (Run.Model == task.Model)
        {
            base.StartRound(now);
        }
        else
        {
            Run.Begin(Plan([], now) with { UploadsMin = 0 }, now);
        }
    }

    public override void OnCommitted(Instant now, RoundPlan plan, RoundRecord record)
    {
        base.OnCommitted(now, plan, record);
        if (plan.Slots.Count > 0 && _task is { End: null } task && task.Model == plan.Model)
        {
            _task = null;
            Run.Effects.Add(new RegionEffect.AnswerQuery(task));
        }
    }

    /// <summary>
    /// A region joins the parent run once all its sites are present. While a site is missing, the region announces zero
    /// examples, so that the parent run reports the region as missing.
    /// </summary>
    public override void OnStepEnded(Instant now)
    {
        if (Run.End is not null || _announced.Changes == Run.Members.Changes)
        {
            return;
        }

        long examples = Missing().Length == 0 ? 1 : 0;
        if (_announced.Examples != examples)
        {
            int sites = Run.Options.CohortSize;
            Run.Effects.Add(new RegionEffect.Announce(examples, new RegionSize(sites, WeightMax: 1, sites)));
        }

        _announced = (Run.Members.Changes, examples);
    }

    /// <summary>Only the parent run can end a computation, so on failure a region declines the task instead.</summary>
    protected override void Fail(string reason) => Decline(QueryWork.Refused + reason);

    private void OnTask(Instant now, ParentTask asked)
    {
        Run.CancelRetry();
        (_task, _isStored) = (asked.Task, false);
        if (asked.Task is { End: null } task)
        {
            Run.Effects.Add(new RegionEffect.TakeModel(task.Model, asked.Model!));
        }

        // A withdrawn task is usually sent again, so the open round continues until a different query arrives.
        if (asked.Task is { } next && Run.Round is { Phase: RoundPhase.Collecting } open
            && (next.End is not null || next.Model != open.Plan.Model))
        {
            Run.StepRound(now, new RoundInput.Abandon("the parent run has continued without this region"));
        }
    }

    private void Decline(string reason)
    {
        if (_task is { End: null } task)
        {
            _task = null;
            Run.Effects.Add(new RegionEffect.DeclineTask(task, reason));
        }
    }
}
