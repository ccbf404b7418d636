namespace FedActors.Simulation.Cluster;

/// <summary>
/// Simulates how seed nodes learn that their leader is gone: the connection to the leader is reset and reconnection is refused,
/// or the leader announces that it is stepping down. A cut link produces no notification.
/// </summary>
internal sealed class PeerWatch(SimulatedCluster cluster)
{
    /// <summary>Notifies the connected seed nodes that a process has died, as its operating system would.</summary>
    public void OnGone(SeedProcess gone, Epoch epoch) => TellOthers(gone, new LeadershipInput.LeaderGone(epoch));

    public void OnResigned(SeedProcess leader, Epoch epoch) => TellOthers(leader, new LeadershipInput.LeaderResigned(epoch));

    /// <summary>
    /// Connects a seed node to a newly discovered leader. If the leader's process no longer exists, the connection is refused.
    /// </summary>
    public void Watch(SeedProcess watcher, SeedIncarnation leader, Epoch epoch)
    {
        SeedComputer host = cluster.HostOf(leader);
        bool isThere = host.Process is { IsAlive: true } process && process.Self == leader;
        if (!isThere && IsOpen(watcher.Host.Index, host.Index) && IsOpen(host.Index, watcher.Host.Index))
        {
            cluster.Loop.After(cluster.Network.Delay() * 2, () => watcher.Post(new LeadershipInput.LeaderGone(epoch)));
        }
    }

    private void TellOthers(SeedProcess from, LeadershipInput input)
    {
        foreach (SeedComputer other in cluster.Seeds)
        {
            if (other != from.Host && other.Process is { IsAlive: true } watcher && IsOpen(from.Host.Index, other.Index))
            {
                cluster.Loop.After(cluster.Network.Delay(), () => watcher.Post(input));
            }
        }
    }

    private bool IsOpen(int from, int to) => !cluster.Links.IsCut(from, to);
}
