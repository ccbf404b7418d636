namespace FedActors.Sites.Guards;

/// <summary>What all runs at a site share.</summary>
internal sealed class SiteServices(
    SiteContext site, SiteKit kit, NodeTasks tasks, BackgroundWork background, SiteExit exit, ILogger log)
{
    public SiteContext Site => site;

    /// <summary>The settings with which the node has started.</summary>
    public NodeOptions Options { get; } = site.Options;

    public SiteKit Kit => kit;

    public NodeTasks Tasks => tasks;

    public BackgroundWork Background => background;

    /// <summary>The exit of the default address.</summary>
    public SiteExit Exit => exit;

    public ILogger Log => log;

    public required PreparedTask Prepared { get; init; }

    public required KitRefresh RefreshKit { get; init; }

    public SettingsWatch Settings { get; } = SettingsWatch.Start(site, log);

    public DecisionWatch Decisions { get; } = new(site.Approvals);

    public KnownSites KnownSites { get; } = new(site.Options.State, kit.Anchors.IdentifyNode);

    public ModelDelivery Models { get; } = new(site, exit, background, log);

    public ComparisonQueue Comparisons { get; } = new((run, result) => site.Keep(run, result, log), background);
}

/// <summary>The task that a node has prepared at its start. Only its first standing session gets it.</summary>
internal sealed class PreparedTask
{
    private NodeTask? _task;

    public bool IsThere => Volatile.Read(ref _task) is not null;

    public void Keep(NodeTask? task) => _task = task;

    public NodeTask? Take() => Interlocked.Exchange(ref _task, null);
}
