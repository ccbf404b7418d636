namespace FedActors.EndToEnd.Tests;

/// <summary>
/// One cluster for all tests of a class. They must inject no fault, give their runs different names, and leave no run active.
/// </summary>
public sealed class SharedCluster : IDisposable
{
    private StandingCluster? _cluster;

    public void Dispose() => _cluster?.Dispose();

    /// <summary>Returns the cluster. The first test starts it, so that a skipped class starts nothing.</summary>
    /// <param name="start">Starts the seed node and the nodes.</param>
    internal StandingCluster Open(int sites, Action<StandingCluster> start)
    {
        if (_cluster is null)
        {
            _cluster = new StandingCluster(sites);
            start(_cluster);
        }

        return _cluster;
    }
}
