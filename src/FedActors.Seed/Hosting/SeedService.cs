using Microsoft.Extensions.DependencyInjection;

namespace FedActors.Seed.Hosting;

/// <summary>
/// A seed node's one start and one stop. Between them, <see cref="LeadershipDriver"/> says who leads, and this service starts a
/// term whenever that is this seed node.
/// </summary>
/// <param name="cluster">Null during the warm-up.</param>
/// <param name="above">The parent federation; null unless this one is a region.</param>
/// <param name="followParent">The module's reader of the parent's runs, without which a region cannot start.</param>
internal sealed class SeedService(
    SeedNodeSetup setup, SeedServices seed, SeedNetwork network, SeedView view, LeadershipDriver leadership, LeaderWatch watch,
    OwnTask own, WarmUp warmUp, SeedWatch seedWatch, BackgroundWork background, SeedCluster? cluster = null,
    RunAbove? above = null, FollowParent? followParent = null)
    : ILeadershipHost
{
    // The sum of these timeouts and the web server's shutdown timeout must stay below the overall shutdown timeout.
    private static readonly TimeSpan ReleaseMax = TimeSpan.FromSeconds(2), SuccessorMax = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan DrainMax = TimeSpan.FromSeconds(4);

    private static readonly Refusal Stopping = new(
        Reasons.ShuttingDown, "this seed node is stopping; connect to another one, or to this one after it restarts.",
        Retryable: true, RetryAfterMilliseconds: 50);

    private static readonly Refusal WithoutStore = new(
        Reasons.StoreUnavailable, "this seed node has not reached its store yet and retries every second; connect to another "
            + "one, or try again later.",
        Retryable: true, RetryAfterMilliseconds: 1000);

    private readonly ILogger _log = setup.Log;

    // Only the driver's thread sets the term.
    private volatile LeaderTerm? _term;
    private volatile bool _isStopping;

    /// <summary>Runs the seed node that the services describe, until a stop is requested.</summary>
    public static async Task<HostExit> RunAsync(IServiceCollection services)
    {
        await using ServiceProvider provider = services.BuildServiceProvider();
        var setup = provider.GetRequiredService<SeedNodeSetup>();
        var background = provider.GetRequiredService<BackgroundWork>();
        try
        {
            if (await StartAsync(provider, setup))
            {
                await provider.GetRequiredService<SeedService>().ServeAsync();
            }
        }
        finally
        {
            await background.DrainAsync(DrainMax, abandoned: () => setup.Log.Event(LogLevel.Warning, "work-left",
                $"the store did not finish this seed node's pending operations within {DrainMax.TotalSeconds:0} s; exiting "
                + "anyway. The next leader will resume from what the store has saved"));
        }

        setup.Log.Event(LogLevel.Information, "stopped", "stopped");
        return (await setup.Stop.Requested).Exit;
    }

    public void Lead(Epoch epoch)
    {
        watch.Rest();
        cluster?.Lead();
        seed.State.Lead(seed.Self.Name, network.Address, epoch);
        network.Router.StepDown(Lane.NotYet("the seed node is looking up the active runs"));
        network.Lanes.Default.ExpectRun();
        LeaderTerm term = _term = new LeaderTerm(seed, epoch);
        var leader = new Leader(term, network.Lanes, own.Task, setup.Stop);
        _ = background.Add(leader.RunAsync());
        view.Leader = leader;
        if (above is not null)
        {
            _ = background.Start(() => followParent!(leader, above));
        }
    }

    public void StepDown(Epoch epoch, string reason)
    {
        _term?.End(reason);
        (_term, view.Leader) = (null, null);
        network.Lanes.Default.Announcer.Announce(null);
        seed.State.NotLead(null, null);
        if (_isStopping)
        {
            network.Router.Part(Stopping);
        }
        else
        {
            network.Router.StepDown(NoLeaderYet(reason));
        }
    }

    public void Follow(SeedIncarnation leader, string address, Epoch epoch)
    {
        seed.State.NotLead((leader.Name, address), epoch);
        watch.Follow(new Uri(address), epoch);
        cluster?.Follow(leader, address);
        network.Router.StepDown(new Refusal(
            Reasons.NotLeader, $"seed node {leader.Name} is the leader; connect to {address}.", Retryable: true, Leader: address));
    }

    public void NoLeader(string reason)
    {
        seed.State.NotLead(null, null);
        watch.Rest();
        if (!_isStopping)
        {
            network.Router.StepDown(NoLeaderYet(reason));
        }
    }

    public void Report(LeadershipEvent happened)
    {
        seed.State.Hear(happened);
        if (!_isStopping)
        {
            LeadershipLines.Say(_log, happened);
        }
    }

    /// <summary>Listens and opens the store. While the store is unreachable, the seed node answers requests but cannot lead.</summary>
    /// <returns>False if a stop was requested before the store was reached.</returns>
    private static async Task<bool> StartAsync(IServiceProvider provider, SeedNodeSetup setup)
    {
        (SiteKit kit, ILogger log) = (provider.GetRequiredService<SiteKit>(), setup.Log);
        await BackgroundWork.OnOwnThread(provider.GetRequiredService<OwnTask>);
        SeedRenewal.Prepare(kit, log);
        provider.GetRequiredService<DailyCheck>();
        if (kit.Anchors.Forgetfulness is { } forgetfulness)
        {
            log.Event(LogLevel.Warning, "kit", forgetfulness);
        }

        // Open the store before listening or writing: if another process or federation owns it, this process must exit.
        var store = provider.GetRequiredService<StoreConnection>();
        bool isOpen = await BackgroundWork.OnOwnThread(store.TryOpen);
        var view = provider.GetRequiredService<SeedView>();
        var network = provider.GetRequiredService<SeedNetwork>();
        await network.StartAsync();
        log.Event(LogLevel.Information, "serving", $"seed {kit.Identity.Name} of '{kit.Identity.Federation}' serves "
            + $"{network.Address} (listening on {network.Listening}); store {store.Name}; process {Environment.ProcessId}",
            ("seed", kit.Identity.Name), ("address", network.Address), ("store", store.Name), ("run", view.OwnRun?.Name),
            ("process", Environment.ProcessId));
        if (isOpen)
        {
            return true;
        }

        view.State.SetStoreTrouble(store.Away);
        network.Router.StepDown(WithoutStore);
        if (!await store.OpenAsync(view.State.SetStoreTrouble, setup.Stop.Token))
        {
            await network.StopAsync();
            return false;
        }

        view.State.SetStoreTrouble(null);
        return true;
    }

    private static Refusal NoLeaderYet(string reason) => new(
        Reasons.NoLeader, $"there is currently no leader: {reason.TrimEnd('.')}.", Retryable: true, RetryAfterMilliseconds: 50);

    private async Task ServeAsync()
    {
        view.OwnRun = seed.Options.HasRun ? seed.Options.Federation : null;
        view.Cluster = () => cluster?.Members();
        view.TermChanged = () => _term?.Changed;
        above?.Tree = seed.Tree;
        if (above is not null && followParent is null)
        {
            throw new MalformedInputException("seed-node.upstream", "this seed node has no module that follows a parent's runs.");
        }

        _ = background.Start(() => BackgroundWork.OnOwnThread(() => seedWatch.Run(setup.Stop.Token)));
        _ = background.Add(leadership.Start(this));
        setup.Started?.Invoke();
        if (!seed.Options.IsRehearsal)
        {
            _ = background.Start(() => warmUp.RunAsync(setup.Stop.Token));
        }

        await StopAsync((await setup.Stop.Requested).Reason);
    }

    /// <summary>Releases the lease first, so that a standby can lead while this seed node is still closing its connections.</summary>
    private async Task StopAsync(string reason)
    {
        if (setup.Actors is not null && cluster is not null)
        {
            // The program's shutdown tasks may need the sites, which disconnect once this seed node stops leading.
            await cluster.PrepareToLeaveAsync();
        }

        bool wasLeading = _term is not null;
        _isStopping = true;
        _log.Event(LogLevel.Information, "stopping", $"stopping: {reason}", ("reason", reason));
        bool isReleased = await leadership.StopAsync(ReleaseMax);
        if (!isReleased)
        {
            _log.Event(LogLevel.Warning, "lease-kept", "the store did not respond in time; another seed node will become the "
                + "leader once the lease expires");
        }

        // Leave the cluster in the background, because leaving is slow and must not delay the nodes.
        Task leaving = cluster is null ? Task.CompletedTask : Task.Run(cluster.LeaveAsync);

        // Naming the successor lets nodes reconnect in time for the next round, without trying each seed node.
        bool expectsSuccessor = isReleased && wasLeading && network.PartFromSeeds();
        await network.StopAsync(expectsSuccessor ? await leadership.FindSuccessorAsync(SuccessorMax) : null);
        await leaving;
        leadership.Dispose();
        watch.Rest();
    }
}
