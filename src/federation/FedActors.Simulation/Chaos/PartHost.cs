namespace FedActors.Simulation.Chaos;

/// <summary>Hosts the real <see cref="PartMachine"/> of one address on the event loop, and performs its effects.</summary>
internal sealed class PartHost
{
    private const double LatencySecondsMax = 0.05;

    private readonly LifecycleCluster _cluster;
    private readonly SiteHost _node;
    private readonly PartMachine _machine;
    private readonly Queue<PartInput> _mailbox = [];
    private readonly List<PartEffect> _effects = [];

    // The numbers of the only request and the only timer that still count.
    private int _request, _timer;
    private bool _awaitsChange;

    public PartHost(LifecycleCluster cluster, SiteHost node, string address)
    {
        (_cluster, _node, Address) = (cluster, node, address);
        _machine = new PartMachine(leavesWithRun: address.Length > 0);
        Review = new ModelledReview(cluster, node, address);
        Step = new ModelledStep(cluster, node, this);
    }

    public string Address { get; }

    public ModelledReview Review { get; }

    public ModelledStep Step { get; }

    /// <summary>Gives the machine an input. An input that results from an effect waits until all effects are performed.</summary>
    public void Take(PartInput input)
    {
        _mailbox.Enqueue(input);
        if (_mailbox.Count > 1)
        {
            return;
        }

        for (; _node.IsAlive && _mailbox.TryPeek(out PartInput? next); _mailbox.Dequeue())
        {
            _effects.Clear();
            _machine.Take(next, _effects);
            _effects.ForEach(Perform);
        }
    }

    public void NoteChange()
    {
        if (_awaitsChange)
        {
            Action<PartInput> answer = ReplaceRequest();
            _cluster.After(TimeSpan.Zero, () => answer(new PartInput.DecisionChanged()));
        }
    }

    /// <summary>Sends a message to the leader. The reply is null if the site or the leader fails meanwhile.</summary>
    public void Send(SiteMessage message, Action<ModelledAnnouncement?> receive) => _cluster.Within(LatencySecondsMax, () =>
    {
        SiteLink site = _node.Site;
        if (!_node.IsAlive || site.Reach() is not { } leader)
        {
            receive(null);
            return;
        }

        leader.Announcer.Answer(site, Address, message,
            reply => _cluster.Within(LatencySecondsMax, () => receive(site.IsOnline ? reply : null)));
    });

    private void Perform(PartEffect effect)
    {
        switch (effect)
        {
            case PartEffect.Ask ask: Request(new SiteMessage.Ask(ask.Known)); break;
            case PartEffect.TellConsidering:
                Request(new SiteMessage.Decision(null, new SiteVerdict(_node.Site.Name, Acceptance.Considering)));
                break;
            case PartEffect.TellDecision: Request(Review.Result!); break;
            case PartEffect.AwaitChange:
                ReplaceRequest();
                _awaitsChange = true;
                break;
            case PartEffect.CancelRequest: ReplaceRequest(); break;
            case PartEffect.Open: Take(new PartInput.Opened()); break;
            case PartEffect.Review review: Review.Consider((ModelledAnnouncement)review.Step, Take); break;
            case PartEffect.Perform perform: Step.Begin((ModelledAnnouncement)perform.Step); break;
            case PartEffect.CheckAcceptance: Step.Attend(); break;
            case PartEffect.Supersede: Step.Supersede(); break;
            case PartEffect.ForgetRun:
                Review.Forget();
                Take(new PartInput.WorkDone());
                break;
            case PartEffect.StartTimer timer: StartTimer(timer.Due); break;
            case PartEffect.Close close:
                Invariant.Require(close.End.Kind == PartEndKind.RunEnded);
                _node.Leave(this);
                break;
            default:
                // No modelled work fails, and every modelled leader announces its steps.
                Invariant.Require(false);
                break;
        }
    }

    private void Request(SiteMessage message)
    {
        Action<PartInput> answer = ReplaceRequest();
        Send(message, reply => answer(new PartInput.Announced(reply)));
    }

    /// <returns>The way to answer the new request, which has no effect once that has been replaced too.</returns>
    private Action<PartInput> ReplaceRequest()
    {
        int request = ++_request;
        _awaitsChange = false;
        return answer =>
        {
            if (request == _request)
            {
                Take(answer);
            }
        };
    }

    private void StartTimer(TimeSpan due)
    {
        int timer = ++_timer;
        _cluster.Polls.After(due, () =>
        {
            if (timer == _timer)
            {
                Take(new PartInput.TimerFired());
            }
        });
    }
}
