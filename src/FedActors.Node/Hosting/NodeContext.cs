using FedActors.Actors;

namespace FedActors.Node.Hosting;

/// <summary>What all parts of a running node share.</summary>
internal sealed record NodeContext(NodeOptions Options, SiteKit Kit, ILogger Log, StopRequest Stop, SiteExit Exit)
{
    /// <summary>Where the actors of this node's runs are started.</summary>
    public required ActorTree Tree { get; init; }

    /// <summary>Ends the process if its settings want that at the end of a run.</summary>
    public void StopIfWanted(RunBrief ended)
    {
        if (Options.ExitWhenRunEnds)
        {
            Stop.Ask(ended.Detail ?? "the run has ended", HostExit.Done);
        }
    }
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
}
