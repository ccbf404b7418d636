namespace FedActors.Simulation.Chaos;

/// <summary>What a modelled leader announces to one site.</summary>
internal sealed record ModelledAnnouncement(string Step, string Stage, int Version, AnnouncementKind Kind)
    : Announcement(Step, Stage, Version, Kind)
{
    /// <summary>Null if the address has no run.</summary>
    public ModelledRun? Run { get; init; }

    /// <summary>Null between two steps.</summary>
    public RunStep? RunStep { get; init; }

    /// <inheritdoc cref="ModelledLane.Description"/>
    public Sha256Digest? Description { get; init; }

    /// <summary>Whether the leader asks the site to describe its data.</summary>
    public bool LacksDescription { get; init; }
}

/// <summary>What a site sends to a modelled leader's route for announcements.</summary>
internal abstract record SiteMessage
{
    private SiteMessage()
    {
    }

    /// <inheritdoc cref="PartEffect.Ask"/>
    public sealed record Ask(int Known) : SiteMessage;

    /// <param name="Run">Null if the node does not know the run yet.</param>
    public sealed record Decision(ModelledRun? Run, SiteVerdict Verdict) : SiteMessage;

    /// <summary>The description of the site's data, which implies that the site accepts the run.</summary>
    public sealed record Description : SiteMessage;
}
