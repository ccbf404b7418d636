using FedActors.Actors;

namespace FedActors.Node.Sessions;

/// <summary>
/// The state shared by the components of one lane (the run queue or a concurrent run). The <c>required</c> properties are the
/// same for all of the node's lanes.
/// </summary>
/// <param name="Stop">Stops only the run queue or this concurrent run, not the whole node.</param>
internal sealed record NodeContext(NodeOptions Options, NodeLane Lane, ILogger Log, StopRequest Stop, SiteExit Exit)
{
    public required SiteKit Kit { get; init; }

    public required SiteContext Site { get; init; }

    public required SettingsWatch Settings { get; init; }

    public required KnownSites KnownSites { get; init; }

    public required NodeRenewal Renewal { get; init; }

    public required DecisionWatch Decisions { get; init; }

    public required TrainingQueue Training { get; init; }

    public required ComparisonQueue Comparisons { get; init; }

    public required ModelDelivery Models { get; init; }

    /// <summary>The actor tree that hosts this node's runs.</summary>
    public required ActorTree Tree { get; init; }

    /// <summary>The host program's trainer; null if the node uses the trainer from its configuration file.</summary>
    public required ProgramTrainer? Trainer { get; init; }

    /// <summary>Stops the whole node.</summary>
    public required StopRequest Process { get; init; }

    /// <summary>Distinguishes this process from other processes of the same site.</summary>
    public required Guid Boot { get; init; }

    /// <summary>Starts the code that the present run has brought; null if the site's own trainer is used.</summary>
    public Func<NodeOptions, NodeTask>? StartCode { get; init; }

    public ClientId Number => Kit.Identity.Client!.Value;

    /// <summary>The site's decision at this address. Set by <see cref="At"/>.</summary>
    public RunAdmission Admission { get; private init; } = null!;

    /// <summary>Whether <c>node.exit-when-run-ends</c> lets the end or failure of this lane's run end the node.</summary>
    public bool EndsNode => Lane.IsQueue && Site.Options.ExitWhenRunEnds;

    /// <summary>Creates the context for following an address.</summary>
    public NodeContext At(string address, RunInbox<SiteInput> lifecycle)
    {
        ILogger log = address.Length == 0 ? Log : Log.ForRun(address);
        NodeContext lane = this with
        {
            Lane = Lane with { Name = address }, Log = log, Stop = new StopRequest(),
            Exit = address.Length == 0 ? Exit : Exit.ForLane(address, log),
        };
        var code = new CodeFetch(
            Site, lane.Lane.PathOf("code-download", Options),
            (digest, path) => lane.Exit.FetchCode(digest, path, lane.Stop.Token));
        return lane with
        {
            Admission = new RunAdmission(Site, Settings, Decisions, lifecycle, address, code, log, TimeProvider.System),
        };
    }

    public void LogTrouble(string reason, bool isLasting = false) => Log.Event(LogLevel.Error, "run-trouble",
        $"this node has left {(Lane.IsQueue ? "the run queue's current" : "the")} run: {reason.TrimEnd('.')}. The node will try "
        + $"again {(isLasting ? "if the run ends and is resumed" : $"in {SiteLifecycle.Retry.TotalSeconds} s")}; its other runs "
        + "are not affected", ("reason", reason));

    /// <summary>Leaves an accepted run. The site declines it until its life cycle orders another review.</summary>
    public void Decline(SiteRun? part, RunRefusal refusal)
    {
        part?.Setback = refusal;
        LogTrouble(refusal.ForSite, refusal.IsLasting);
    }

    /// <summary>Stops following the address if it was the ended run's own, or if the node exits when a run ends.</summary>
    public void StopIfWanted(RunBrief ended)
    {
        if (!ended.IsIdle && (!Lane.IsQueue || EndsNode))
        {
            Stop.Ask(ended.Detail ?? "the run has ended", HostExit.Done);
        }
    }

    /// <summary>Prepares training with these options: reads the data, or starts the script.</summary>
    public NodeTask TaskFor(NodeOptions options) => StartCode is not null ? StartCode(options)
        : Trainer is not null && options.State == Site.Options.State ? Trainer.TaskFor(options)
        : NodeTask.Create(options, Number);
}
