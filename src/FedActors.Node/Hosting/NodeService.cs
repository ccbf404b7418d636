namespace FedActors.Node.Hosting;

/// <summary>A node's one start and one stop. Between them, <see cref="SiteActor"/> decides what the node does.</summary>
internal sealed class NodeService(NodeSetup setup, SiteKit kit, ISiteModule module, BackgroundWork background)
{
    // Each run can hold a connection while it long-polls the seed node, and transfers must not queue behind those connections.
    private const int ConnectionsMax = 4 * SiteLifecycle.AddressesMax;

    private static readonly TimeSpan LeaveMax = TimeSpan.FromSeconds(1), DrainMax = TimeSpan.FromSeconds(3);

    private readonly NodeOptions _options = setup.Options;
    private readonly ILogger _log = setup.Log;
    private readonly StopRequest _stop = setup.Stop;

    /// <summary>Runs the node until a stop is requested, or its part in its only run has ended.</summary>
    public async Task<HostExit> RunAsync()
    {
        try
        {
            await StartAndServeAsync();
            return (await _stop.Requested).Exit;
        }
        finally
        {
            await background.DrainAsync(DrainMax);
        }
    }

    private async Task StartAndServeAsync()
    {
        await using NodeProbes? probes =
            _options.Probes is { } address ? await NodeProbes.StartAsync(address, setup.Contact, _log) : null;
        SeedProxy? proxy = SeedProxy.Of(_options.Proxy, Environment.GetEnvironmentVariable);
        KitRefresh refresh = await NodeRenewal.StartAsync(kit, _options.Seeds, proxy, background, _log, setup.Time, _stop.Token);
        if (FirstModelFetch.IsNeeded(_options))
        {
            // The data can be checked only with the model, and the node's start must not depend on a seed node.
            setup.Started?.Invoke();
            using var early = new PeerTransport(new SiteCredentials(kit), proxy: proxy);
            await FirstModelFetch.RunAsync(_options, early, _log, setup.Time, _stop.Token);
            if (_stop.IsRequested)
            {
                return;
            }
        }

        await BackgroundWork.OnOwnThread(module.Prepare);
        using var expiry = new DailyCheck(kit.Warnings, _log, setup.Time);
        if (kit.Anchors.Forgetfulness is { } forgetfulness)
        {
            _log.Event(LogLevel.Warning, "kit", forgetfulness);
        }

        CentreMembership? cluster = NodeCluster.Of(_options, kit, _log, setup.Actors);
        MemberLink? link = cluster is null ? null : NodeCluster.Link(cluster, _options, _log, _stop);
        using var transport = new PeerTransport(new SiteCredentials(kit), bulkConnectionsMax: ConnectionsMax, proxy: proxy)
        {
            Cluster = link, Contact = setup.Contact, IngressSeen = text => _log.Event(LogLevel.Information, "ingress", text),
        };

        // They are disposed of before the transport that carries them.
        await using (cluster)
        await using (link)
        {
            link?.Begin(transport);
            ActorTree tree = cluster?.Member.Tree ?? ActorTree.Local;
            var sessions = new SessionServices(kit.Identity, tree, background, _stop, setup.Time)
            {
                Slots = new TrainingQueue(_options.TrainingSlots, setup.Time), Cluster = link,
            };
            await ServeAsync(new SiteRuns(_options, module.StartGuard(transport, refresh), sessions, _log), link);
        }
    }

    private async Task ServeAsync(SiteRuns site, MemberLink? cluster)
    {
        setup.Started?.Invoke();
        SiteActor.Start(site);
        Task end = await Task.WhenAny(_stop.Requested, site.Failed);
        if (!end.IsFaulted)
        {
            (string reason, HostExit exit) = await _stop.Requested;
            LogLevel level = exit == HostExit.Done ? LogLevel.Information : LogLevel.Error;
            _log.Event(level, "stopping", $"stopping: {reason}", ("reason", reason));
        }

        // After a fault too, the stop request's time-out must end the process if a run hangs.
        _stop.Ask("the node has failed", HostExit.Failed);
        await SiteActor.StopAsync(site, DrainMax);
        await end;
        await (cluster?.LeaveAsync(LeaveMax) ?? Task.CompletedTask);
        _log.Event(LogLevel.Information, "stopped", "stopped");
    }
}
