namespace FedActors.Simulation.Chaos;

/// <summary>The work of the steps at one address. A site describes its data, or keeps a session until the step is over.</summary>
internal sealed class ModelledStep(LifecycleCluster cluster, SiteHost node, PartHost part)
{
    private const double ScoreSecondsMax = 0.3;

    // The announcement for which the node keeps a session; null if it keeps none.
    private ModelledAnnouncement? _attended;
    private ModelledLane? _joined;

    // As in a real node, the steps of sub-runs learn of their end only from the announcements.
    private bool IsWatched => _attended?.RunStep is RunStep.SumColumns or RunStep.Validate;

    public bool HasJoined(ModelledLane lane) => _joined == lane && Suits(lane);

    public void Begin(ModelledAnnouncement step)
    {
        if (step.Kind == AnnouncementKind.Epilogue)
        {
            cluster.Within(ScoreSecondsMax, () => End(new StepOutcome.AwaitNext()));
            return;
        }

        cluster.Checker.Require("step-is-accepted", part.Review is { IsAccepted: true, Result.Run: var run } && run == step.Run,
            $"{node.Site.Name} began a step of {step.Step} without having accepted that run");
        if (step.RunStep is not null)
        {
            OpenSession(step);
        }
        else if (step.LacksDescription)
        {
            part.Send(new SiteMessage.Description(), next => End(new StepOutcome.Answered(next)));
        }
        else
        {
            End(new StepOutcome.AwaitNext());
        }
    }

    /// <summary>Joins the present leader's step, or ends the session if the site or the leader has moved on.</summary>
    public void Attend()
    {
        if (_attended is null)
        {
            return;
        }

        if (!part.Review.IsAccepted)
        {
            End(new StepOutcome.AskNow());
            return;
        }

        if (node.Site.Reach() is not { } leader)
        {
            return;
        }

        if (leader.LaneAt(part.Address) is { } lane && Suits(lane))
        {
            Join(lane);
        }
        else if (!IsWatched)
        {
            End(new StepOutcome.AwaitNext());
        }
    }

    public void Supersede()
    {
        if (_attended is not null)
        {
            End(new StepOutcome.AskNow());
        }
    }

    private void OpenSession(ModelledAnnouncement step)
    {
        _attended = step;
        if (IsWatched)
        {
            part.Take(new PartInput.Watch(IsWanted: true));
        }

        Attend();
    }

    private void Join(ModelledLane lane)
    {
        if (_joined != lane)
        {
            _joined = lane;
            node.Take(new SiteInput.Joined(part.Address));
            lane.Hear(node.Site.Index, new SiteVerdict(node.Site.Name, Acceptance.Accepted));
            lane.Advance();
        }
    }

    private bool Suits(ModelledLane lane) =>
        _attended is { } step && lane.Run == step.Run && lane.Step == step.RunStep && lane.Description == step.Description;

    private void End(StepOutcome outcome)
    {
        (_attended, _joined) = (null, null);
        part.Take(new PartInput.StepEnded(outcome));
    }
}
