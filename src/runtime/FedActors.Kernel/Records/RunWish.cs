namespace FedActors.Core.Rounds;

/// <summary>The desired state of a run, as set by an operator.</summary>
internal enum RunWish
{
    /// <summary>Keep running.</summary>
    Run,

    /// <summary>Finish the open round, and start no further round until the run is resumed.</summary>
    Pause,

    /// <summary>Stop permanently. An open round is abandoned, and committed rounds are kept.</summary>
    Stop,
}
