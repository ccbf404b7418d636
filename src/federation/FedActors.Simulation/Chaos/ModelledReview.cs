namespace FedActors.Simulation.Chaos;

/// <summary>The work of reviewing the runs at one address. It takes time, and finds what the steward has decided.</summary>
internal sealed class ModelledReview(LifecycleCluster cluster, SiteHost node, string address)
{
    private const double ReadSecondsMax = 0.3;

    private readonly SiteVerdict _considering = new(node.Site.Name, Acceptance.Considering);
    private readonly SiteVerdict _busy = new(node.Site.Name, Acceptance.Declined, DeclineCause.Busy);
    private Examined? _present;

    /// <summary>The result of the last review; null before the first.</summary>
    public SiteMessage.Decision? Result { get; private set; }

    public bool IsAccepted => Verdict.Decision == Acceptance.Accepted;

    // A new decision of the steward calls for another review.
    private SiteVerdict Verdict => _present is { } known && known.Stance == StanceOn(known.Run) ? known.Verdict : _considering;

    public void Consider(ModelledAnnouncement step, Action<PartInput> answer)
    {
        ModelledRun run = step.Run!;
        if (_present is { } known && known.Run != run)
        {
            Forget();
        }

        Report();
        if (node.Take(new SiteInput.Offered(address, run.Name, step.Description)) is { } order)
        {
            cluster.Within(ReadSecondsMax, () => Examine(run, order.HasPlace, answer));
            return;
        }

        Conclude(run, answer);
    }

    public void Yield() => _present = _present is null ? null : _present with { Verdict = _busy };

    /// <summary>Frees the run's place. If the run is offered again, it is reviewed afresh.</summary>
    public void Forget()
    {
        _present = null;
        node.Take(new SiteInput.RunEnded(address));
        node.RaiseChange();
    }

    private void Examine(ModelledRun run, bool hasPlace, Action<PartInput> answer)
    {
        SiteVerdict stance = StanceOn(run);
        SiteVerdict verdict = hasPlace || stance.Objects ? stance : _busy;

        // A node cannot abandon a review, so one that hung beyond its run would keep every later run from this address.
        bool isOffered = cluster.Leader is not { } leader || leader.LaneAt(address)?.Run == run;
        if (verdict.Decision == Acceptance.Considering && isOffered && node.IsAlive)
        {
            cluster.Polls.After(PartMachine.AskAgain, () => Examine(run, hasPlace, answer));
            return;
        }

        _present = new Examined(run, stance, verdict);
        Report();
        Conclude(run, answer);
    }

    private void Conclude(ModelledRun run, Action<PartInput> answer)
    {
        Result = new SiteMessage.Decision(run, Verdict);
        answer(new PartInput.Reviewed(Verdict.Decision, Verdict.Cause));
    }

    private void Report() => node.Take(new SiteInput.Decided(address, Verdict.Decision, Verdict.Cause));

    private SiteVerdict StanceOn(ModelledRun run) => run.Stances[node.Site.Index];

    private sealed record Examined(ModelledRun Run, SiteVerdict Stance, SiteVerdict Verdict);
}
