using Akka.Actor;

namespace FedActors.Node.Actors;

/// <summary>Decides when a node with <c>node.exit-when-run-ends</c> stops. Only <see cref="SiteActor"/> calls it.</summary>
internal sealed class ExitWithRun(SiteRuns site)
{
    private Phase _phase = new Phase.Following();

    /// <summary>The queue's run has ended. The node first finishes its other runs.</summary>
    public void OnQueueEnded(PartEnd end) => CountRuns(new Phase.FinishingRuns(end), TimeSpan.Zero);

    /// <summary>The queue's run has failed. The node stays if the leader lists other runs.</summary>
    public void OnQueueFailed(PartEnd failure) => CountRuns(new Phase.LookingForRuns(failure), TimeSpan.Zero);

    public void OnOtherRunLeft()
    {
        if (_phase is Phase.FinishingRuns && site.Followed.Count == 0)
        {
            CountRuns(_phase, TimeSpan.Zero);
        }
    }

    /// <returns>The failure of the queue's run if the node stays in spite of it; otherwise null.</returns>
    public PartEnd? OnRunsCounted(int listed)
    {
        switch (_phase)
        {
            case Phase.LookingForRuns looking when listed > 0:
                _phase = new Phase.Following();
                return looking.Failure;
            case Phase.LookingForRuns { Failure.Error: { } error }:
                site.Fail(error);
                break;
            case Phase.LookingForRuns { Failure: var failure }:
                Exit(failure.Reason, failure.Kind == PartEndKind.Refused ? HostExit.Refused : HostExit.Failed);
                break;
            case Phase.FinishingRuns finishing when listed == 0 && site.Followed.Count == 0:
                Exit(finishing.End.Reason, HostExit.Done);
                break;
            case Phase.FinishingRuns when !site.Background.Stopping.IsCancellationRequested:
                AwaitRuns(Math.Max(listed, site.Followed.Count));
                break;
        }

        return null;
    }

    private void AwaitRuns(int left)
    {
        site.Log.Event(
            LogLevel.Information, "runs-left", $"the node will exit after finishing {Figures.Count(left, "concurrent run")}");

        // An address can stay listed for a moment after its run has ended.
        if (site.Followed.Count == 0)
        {
            CountRuns(_phase, SiteLifecycle.Rejoin);
        }
    }

    private void CountRuns(Phase phase, TimeSpan delay)
    {
        _phase = phase;
        site.Background.Add(site.List.CountAsync(delay, site.Background.Stopping))
            .PipeTo(site.Inbox, success: listed => new RunsCounted(listed));
    }

    private void Exit(string reason, HostExit exit)
    {
        _phase = new Phase.Exiting();
        site.Background.Start(async () =>
        {
            await site.Guard.FinishAsync(site.Background.Stopping);
            site.Sessions.Stop.Ask(reason, exit);
        });
    }

    public sealed record RunsCounted(int Listed) : LocalMessage;

    private abstract record Phase
    {
        public sealed record Following : Phase;

        public sealed record LookingForRuns(PartEnd Failure) : Phase;

        public sealed record FinishingRuns(PartEnd End) : Phase;

        /// <summary>The node completes the site's own results, and then stops.</summary>
        public sealed record Exiting : Phase;
    }
}
