using FedActors.Actors;

namespace FedActors.Seed.Regions;

/// <summary>
/// A region's view of its parent federation: its seed nodes, its troubles, and how to join its run. The region's current leader
/// takes part on the region's behalf.
/// </summary>
internal sealed class RunAbove(SeedOptions options, SiteKit kit, ILogger log, StopRequest stop) : IDisposable
{
    private volatile Trouble? _trouble;
    private volatile bool _hasWarnedOfCohort;
    private volatile IReadOnlyList<string> _seeds = options.Upstream;

    private readonly PeerTransport _transport =
        new(new SiteCredentials(kit), proxy: SeedProxy.Of("environment", Environment.GetEnvironmentVariable))
        {
            IngressSeen = text => log.Event(LogLevel.Information, "ingress", text),
        };

    /// <summary>The https address of a parent seed node.</summary>
    public string Address => options.Upstream[0];

    /// <summary>The region's site name in the parent federation.</summary>
    public string Name => kit.Identity.Name;

    /// <summary>Returns the conditions that need the attention of the region's operator.</summary>
    public IEnumerable<Alarm> Alarms(DateTimeOffset now)
    {
        if (WithoutSchema is { } run)
        {
            yield return new Alarm.NoSchema(run);
        }

        if (PassedOver is { } passed)
        {
            yield return passed;
        }

        if (_trouble is { } away)
        {
            yield return new Alarm.AboveLost(Address, away.Reason, away.Since);
        }

        foreach (string warning in kit.Warnings(now))
        {
            yield return new Alarm.Kit(warning);
        }
    }

    /// <summary>All known parent seed nodes, configured ones first.</summary>
    public IReadOnlyList<string> Seeds => _seeds;

    /// <summary>The parent run that the region skips; null for none.</summary>
    public Alarm.PassedOver? PassedOver { get; set; }

    /// <summary>The parent run whose lack of a schema keeps the region's sites out; null for none.</summary>
    public string? WithoutSchema { get; set; }

    public SeedClient Client => new(_transport, _seeds);

    public ModelsAbove Models => LazyInitializer.EnsureInitialized(
        ref field, () => new(() => Client, Path.Combine(options.State, "final-models"), stop.Token));

    public SeedClient ClientOfLeader(string leader) => new(_transport, [leader, .. _seeds]);

    /// <summary>Applies the parent run's settings to the options in the region's file.</summary>
    /// <inheritdoc cref="SettingsAbove.Apply"/>
    public FederationOptions Inherit(IReadOnlyDictionary<string, string> above, FederationOptions own) =>
        SettingsAbove.Apply(above, own with { Run = RegionCentres.TakeDefaultMasks(options, above, own.Run) });

    /// <summary>Processes an event of the link to the parent run.</summary>
    public void Hear(LinkEvent happened)
    {
        _trouble = happened switch
        {
            LinkEvent.Connected or LinkEvent.Heard or LinkEvent.Refused { Refusal.Reason: Reasons.RunEnded } => null,
            LinkEvent.Silent => _trouble ?? new Trouble("it does not answer", TimeProvider.System.GetUtcNow()),
            LinkEvent.Lost lost => _trouble ?? new Trouble(lost.Reason, TimeProvider.System.GetUtcNow()),
            LinkEvent.Failed failed => new Trouble(failed.Reason, _trouble?.Since ?? TimeProvider.System.GetUtcNow()),
            _ => _trouble,
        };
        if (happened is LinkEvent.Connected { Terms.Seeds: var learnt })
        {
            _seeds = [.. options.Upstream,
                .. learnt.Where(seed => !options.Upstream.Contains(seed) && SeedUri.Parse(seed) is not null)];
        }
    }

    /// <summary>Processes an event of the region's own run.</summary>
    public void Hear(RunEvent happened)
    {
        if (!_hasWarnedOfCohort && happened is RunEvent.MemberJoined joined && RegionCentres.LeftOut(options, joined.Members) is { } warning)
        {
            _hasWarnedOfCohort = true;
            log.Event(LogLevel.Warning, "region-cohort", warning);
        }
    }

    /// <summary>Skips the given run. The region then waits for a different run.</summary>
    public void PassOver(string run, string reason)
    {
        (PassedOver, WithoutSchema, _trouble) = (new Alarm.PassedOver(run, reason), null, null);
        log.Event(LogLevel.Warning, "passed-over", $"skipping run {run}: {reason}", ("run", run), ("reason", reason));
    }

    /// <summary>
    /// The actor tree that hosts the region's client actor. It is set once the seed node's cluster membership exists.
    /// </summary>
    public ActorTree Tree { get; set; } = null!;

    /// <summary>Joins the parent run.</summary>
    /// <param name="run">The region's run, which has the parent run's name.</param>
    /// <param name="aggregator">The aggregator of the region's run.</param>
    /// <param name="bridge">Connects the region's aggregator with its client in the parent run.</param>
    /// <param name="misfit">Receives the reason if the parent's model does not match the region's.</param>
    /// <param name="queries">Answers queries in an analysis run; null for training.</param>
    public RegionLink Join(
        FederationOptions run, SeedTask task, IInbox<RunInput> aggregator, RegionBridge bridge, Action<string> misfit, QuerySite? queries = null) =>
        new(this, options, run, task, kit, _transport, aggregator, bridge, misfit, queries, log, stop);

    public void Dispose() => _transport.Dispose();

    private sealed record Trouble(string Reason, DateTimeOffset Since);
}
