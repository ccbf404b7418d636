using Contracts;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core.Policy;
using FedActors.Network.Channels;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Node.Tests;

public sealed class DecisionWatchTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_decision_that_another_process_records_wakes_the_node()
    {
        using var directory = new TemporaryDirectory();
        var approvals = new Approvals(directory["state"]);
        using var watch = new DecisionWatch(approvals);
        watch.WatchApprovals(NullLogger.Instance);
        var request = new SiteRequest("hospitals", RunDescription.Of(TabularSettings.Reader.Defaults), "default", 5, SiteMetrics.None);
        Task changed = watch.Changed.Next;
        Assert.False(changed.IsCompleted);

        new Approvals(directory["state"]).Decide(request, Verdict.Approved, "steward", null);

        await changed.WaitAsync(TimeSpan.FromMinutes(1), Stop);
        Assert.Equal(Verdict.Approved, approvals.DecisionOn(request.Digest())?.Verdict);
    }

    [Fact]
    public async Task A_change_between_two_waits_ends_exactly_one_wait()
    {
        var signal = new ChangeSignal();
        var watch = new ChangeWatch(signal);
        signal.Raise();
        signal.Raise();
        Assert.True(watch.WaitAsync(Timeout.InfiniteTimeSpan, Stop).IsCompletedSuccessfully);

        Task next = watch.WaitAsync(Timeout.InfiniteTimeSpan, Stop);
        Assert.False(next.IsCompleted);
        signal.Raise();
        await next.WaitAsync(TimeSpan.FromMinutes(1), Stop);
    }
}
