namespace FedActors.Core.Lifecycle;

/// <summary>What the leader asks of the sites at one address. A module derives from it to carry the step's details.</summary>
/// <param name="Step">The name of the run, or of its sub-run.</param>
/// <param name="Stage">The name of the action. Only the step that performs it knows its meaning.</param>
/// <param name="Version">Changes with every new announcement, so that a node can long-poll for the next one.</param>
internal record Announcement(string Step, string Stage, int Version, AnnouncementKind Kind)
{
    /// <summary>Whether the leader describes the run. Leaders that do not would misread a site's decision.</summary>
    public bool IsDescribed { get; init; }

    /// <summary>Whether the leader keeps the step's details back until it knows that the site has accepted the run.</summary>
    public bool AwaitsAcceptance { get; init; }

    /// <summary>How the run has ended; null if it has not.</summary>
    public string? Ending { get; init; }
}

internal enum AnnouncementKind
{
    /// <summary>A step that the site performs only if it accepts the run.</summary>
    Step,

    /// <summary>A step that needs no review, because it reads no data. The scores of a finished run are one.</summary>
    Epilogue,

    /// <summary>The address has no active run.</summary>
    End,
}
