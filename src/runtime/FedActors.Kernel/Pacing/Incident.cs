namespace FedActors.Core.Pacing;

/// <summary>The names that every screen uses for what happens to a site.</summary>
internal enum IncidentKind
{
    Straggler,

    /// <summary>The site has not answered, and the run cannot know why.</summary>
    Silent,
    Dropout,

    /// <summary>The site's node could not do its work, and has left the run.</summary>
    Failed,
    Declined,
    Refused,
    Joined,
}

/// <summary>The evidence for an incident. The values are stored.</summary>
internal enum IncidentCause
{
    /// <summary>The site missed a deadline, and was heard afterwards.</summary>
    Late,

    /// <summary>The site missed a deadline while it seemed to be working, and has not been heard since.</summary>
    Overdue,

    /// <summary>The site delivered, but needed much longer for its work than the others.</summary>
    Slow,

    /// <summary>The site missed a deadline without a sign of life, and has not been heard since.</summary>
    Unanswered,

    /// <summary>Its heartbeats stopped.</summary>
    Silence,

    /// <summary>Its heartbeats stopped for so long that the run gave it up.</summary>
    LongSilence,

    /// <summary>The run gave the site up, but the same process returned.</summary>
    Interruption,
    Disconnection,

    /// <summary>Another process of the site has taken over.</summary>
    Crash,
    Goodbye,
    Declined,
    InvalidUpdate,
    Newcomer,

    /// <summary>The node has reported a failure. The run's record has that, and not its events.</summary>
    Failure,
}

/// <summary>Consecutive rounds in which one thing happened to a site.</summary>
/// <param name="LastRound">Before <paramref name="FirstRound"/> if no round has been affected yet.</param>
internal sealed record Incident(IncidentCause Cause, int FirstRound, int LastRound)
{
    /// <summary>Whether the site has not been heard since, so that later evidence can change the cause.</summary>
    public bool IsOpen { get; init; }

    /// <summary>The incarnation of the site's process when the incident began; null if it is unknown.</summary>
    public long? Process { get; init; }

    /// <summary>The committed rounds that closed at their deadline while the site had a task.</summary>
    public int OverdueRounds { get; init; }

    [JsonIgnore]
    public IncidentKind Kind => Classify(Cause);

    /// <summary>Whether the site's node may have been running, but could not be heard.</summary>
    [JsonIgnore]
    public bool IsUnreachable => Kind == IncidentKind.Silent || Cause is IncidentCause.LongSilence or IncidentCause.Interruption;

    public static IncidentKind Classify(IncidentCause cause) => cause switch
    {
        IncidentCause.Late or IncidentCause.Overdue or IncidentCause.Slow => IncidentKind.Straggler,
        IncidentCause.Unanswered or IncidentCause.Silence => IncidentKind.Silent,
        IncidentCause.Declined => IncidentKind.Declined,
        IncidentCause.InvalidUpdate => IncidentKind.Refused,
        IncidentCause.Failure => IncidentKind.Failed,
        IncidentCause.Newcomer => IncidentKind.Joined,
        _ => IncidentKind.Dropout,
    };

    /// <summary>Returns why a site missed a round's deadline. Without other evidence, it was a straggler.</summary>
    public static IncidentKind ExplainOverdue(IReadOnlyList<Incident> incidents, int round)
    {
        for (int i = incidents.Count - 1; i >= 0; i--)
        {
            if (incidents[i] is { Kind: IncidentKind.Silent or IncidentKind.Dropout } outage && outage.Covers(round))
            {
                return outage.Kind;
            }
        }

        return IncidentKind.Straggler;
    }

    public bool Covers(int round) => FirstRound <= round && (IsOpen || round <= LastRound);
}
