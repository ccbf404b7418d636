namespace FedActors.Daemon.Nodes;

/// <summary>Performs one kind of announced step at a node.</summary>
internal interface ISiteStep
{
    bool Handles(Announcement step);

    /// <summary>An exception makes the site decline the run.</summary>
    Task<StepOutcome> RunAsync(Announcement step);
}
