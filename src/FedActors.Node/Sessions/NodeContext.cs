using FedActors.Actors;

namespace FedActors.Node.Sessions;

/// <summary>
/// What the parts of one lane share. The properties with <c>required</c> are the same for all lanes of the node.
/// </summary>
/// <param name="Stop">Ends this lane only.</param>
internal sealed record NodeContext(NodeOptions Options, NodeLane Lane, ILogger Log, StopRequest Stop, SiteExit Exit)
{
    public required SiteKit Kit { get; init; }

    public required SiteContext Site { get; init; }

    public required TrainingQueue Training { get; init; }

    /// <summary>Where the actors of this node's runs are started.</summary>
    public required ActorTree Tree { get; init; }

    /// <summary>Null if the node trains as its file describes.</summary>
    public required ProgramTrainer? Trainer { get; init; }

    /// <summary>Ends the whole node.</summary>
    public required StopRequest Process { get; init; }

    /// <summary>Tells this process from other processes of the site.</summary>
    public required Guid Boot { get; init; }

    public ClientId Number => Kit.Identity.Client!.Value;

    /// <summary>Ends the lane if its settings want that at the end of a run.</summary>
    public void StopIfWanted(RunBrief ended)
    {
        if (Options.ExitWhenRunEnds)
        {
            Stop.Ask(ended.Detail ?? "the run has ended", HostExit.Done);
        }
    }

    /// <summary>Prepares training with these options: reads the data, or starts the script.</summary>
    public NodeTask TaskFor(NodeOptions options) => Trainer is not null && options.State == Site.Options.State
        ? Trainer.TaskFor(options) : NodeTask.Create(options, Number);
}
