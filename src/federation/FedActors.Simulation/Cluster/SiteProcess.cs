namespace FedActors.Simulation.Cluster;

/// <summary>
/// One incarnation of a site's node, with a client for each run. The clients share the machine and its training slots.
/// </summary>
internal sealed class SiteProcess
{
    /// <summary>
    /// The delay before an operator restarts a node that has stopped itself. The restart is skipped if the site has another
    /// running process by then.
    /// </summary>
    private static readonly TimeSpan OperatorDelay = TimeSpan.FromSeconds(5);

    private readonly SimulatedCluster _cluster;
    private readonly SiteClient?[] _clients;
    private bool _isLeaving;

    /// <param name="stream">
    /// The index of this incarnation's random stream, so that each incarnation of the site gets different random numbers.
    /// </param>
    public SiteProcess(SimulatedCluster cluster, ClientId client, Incarnation incarnation, int stream)
    {
        (_cluster, Client, Incarnation, Stream) = (cluster, client, incarnation, stream);
        Device = Device.Draw(cluster.Options.Devices, cluster.Options.Run.Seed, client.Value);
        Slots = cluster.HasConcurrentRuns ? new TrainingSlots(this, cluster.Loop, cluster.Options.TrainingSlots) : null;
        _clients = new SiteClient?[cluster.Runs.Count];
    }

    public ClientId Client { get; }

    public Incarnation Incarnation { get; }

    public int Stream { get; }

    public Device Device { get; }

    /// <summary>The site's training slots; null on a cluster with a single run, where training never has to wait.</summary>
    public TrainingSlots? Slots { get; }

    public bool IsAlive { get; private set; } = true;

    /// <summary>Whether the site's next update, in any run, will contain NaN.</summary>
    public bool PoisonNext { get; set; }

    /// <summary>
    /// Whether the site's next update, in any run, will report an example count that is a thousand times too high.
    /// </summary>
    public bool ForgeNext { get; set; }

    public SiteClient? ClientOf(SimulatedRun run) => _clients[run.Index];

    /// <summary>Creates the client of a run, without a session.</summary>
    public SiteClient Add(SimulatedRun run) => _clients[run.Index] = new SiteClient(this, run);

    /// <summary>Joins a run that is in progress. The new client then connects to the leader.</summary>
    public void Join(SimulatedRun run)
    {
        if (IsAlive && !_isLeaving && run is { HasBegun: true, IsClosed: false } && ClientOf(run) is null)
        {
            Add(run).Connect(null);
        }
    }

    /// <summary>
    /// Kills the process without a graceful shutdown. Its machine closes the connections, unless the machine has failed too.
    /// </summary>
    public void Crash(bool silently = true)
    {
        if (IsAlive)
        {
            IsAlive = false;
            foreach (SiteClient? client in _clients)
            {
                client?.Kill(silently);
            }

            _cluster.OnGone(this);
        }
    }

    public void Leave()
    {
        _isLeaving = true;
        Array.ForEach(_clients, client => client?.Leave());
        ExitIfLeft();
    }

    /// <summary>Removes a client because a seed node reported that its run has ended.</summary>
    public void Remove(SiteClient client)
    {
        client.Kill(silently: false);
        _clients[client.Run.Index] = null;
        ExitIfLeft();
    }

    /// <summary>
    /// Handles a client that has stopped because it left the run, or because a newer process superseded this one. A superseded
    /// process exits.
    /// </summary>
    public void OnStopped(SiteClient client)
    {
        _clients[client.Run.Index] = null;
        if (_isLeaving)
        {
            ExitIfLeft();
            return;
        }

        Crash(silently: false);
        _cluster.BootLater(Client, OperatorDelay);
    }

    private void ExitIfLeft()
    {
        if (_isLeaving && Array.TrueForAll(_clients, client => client is null))
        {
            Crash(silently: false);
        }
    }
}
