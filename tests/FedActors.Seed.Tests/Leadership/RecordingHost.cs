using System.Collections.Concurrent;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Seed.Leadership;

namespace FedActors.Seed.Tests.Leadership;

/// <summary>Records the driver's commands to a seed node.</summary>
internal sealed class RecordingHost : ILeadershipHost
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly BlockingCollection<string> _orders = [];

    public void Lead(Epoch epoch) => _orders.Add($"lead {epoch}");

    public void StepDown(Epoch epoch, string reason) => _orders.Add($"step down {epoch}");

    public void Follow(SeedIncarnation leader, string address, Epoch epoch) => _orders.Add($"follow {leader.Name}");

    public void NoLeader(string reason)
    {
        // This accompanies other commands, so it is not recorded.
        Assert.NotEmpty(reason);
    }

    public void Report(LeadershipEvent happened)
    {
        if (happened is LeadershipEvent.StoreLost or LeadershipEvent.StoreBack)
        {
            _orders.Add(happened.GetType().Name);
        }
    }

    /// <summary>Waits for the next command.</summary>
    public string Next()
    {
        Assert.True(_orders.TryTake(out string? order, Patience), "The seed was told nothing.");
        return order;
    }
}
