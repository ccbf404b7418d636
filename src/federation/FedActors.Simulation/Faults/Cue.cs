namespace FedActors.Simulation.Faults;

/// <summary>A lasting change that a program scripts, for a round or for a time.</summary>
/// <param name="Site">The number of the affected site; unused for the leader.</param>
internal sealed record Cue(CueKind Kind, int Site = 0)
{
    /// <summary>The first round that the change affects; null if <see cref="At"/> applies.</summary>
    public int? Round { get; init; }

    public TimeSpan At { get; init; }

    /// <summary>For a slowdown: how many times longer the site's tasks take.</summary>
    public double Factor { get; init; } = 1;

    /// <summary>Whether the change precedes the first round.</summary>
    public bool IsAtStart => Round is { } round ? round == 1 : At == TimeSpan.Zero;

    public bool IsLateJoin => Kind == CueKind.Join && !IsAtStart;

    /// <summary>What the site or the leader does.</summary>
    public string Verb => Kind switch
    {
        CueKind.Join => "joins",
        CueKind.DropOut => "drops out",
        CueKind.Return => "returns",
        CueKind.SlowDown => "slows down",
        _ => "dies",
    };

    public Cue InRound(int round)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(round, 1);
        return this with { Round = round };
    }

    public Cue AtTime(TimeSpan at)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(at, TimeSpan.Zero);
        return this with { At = at };
    }
}

internal enum CueKind
{
    /// <summary>The site is absent until the cue.</summary>
    Join,
    DropOut,
    Return,
    SlowDown,
    KillLeader,
}
