using FedActors.Actors;

namespace FedActors.Node.Sessions;

/// <summary>What the parts of one lane share. The properties with <c>required</c> are the same for all lanes of the node.</summary>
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
        ? Trainer.TaskFor(options) : NodeTask.Create(options, Kit.Identity.Client!.Value);
}

/// <summary>The run that a <see cref="NodeHost"/> takes part in.</summary>
/// <param name="Name">Null for whichever runs are led, one after the other.</param>
internal sealed record HostedRun(string? Name)
{
    /// <summary>What its updates are if it adds up statistics; null if it trains.</summary>
    public SumRelease? Sum { get; init; }

    /// <summary>Completes when the run is over, if somebody else may find that out first.</summary>
    public Task? Over { get; init; }

    /// <summary>Tells the seeds that the run's model has been evaluated here.</summary>
    public Func<Task>? Judged { get; init; }

    /// <summary>Whether a host for any run ends when the seeds ask for the masked sum of test scores, so that the node can join it.</summary>
    public bool EndsForScores { get; init; }

    /// <summary>Whether this process has taken part in a run before.</summary>
    public bool HasServed { get; init; }

    /// <summary>Whether it is the run itself, and neither a sum of statistics nor a rehearsal.</summary>
    public bool Trains => Sum is null && Over is null;
}
