namespace FedActors.Core.Rounds;

/// <summary>The timeouts that follow the link and the work at stake, because the run's settings do not fix them.</summary>
[Flags]
internal enum AdaptiveTimeouts
{
    None = 0,

    /// <summary><c>run.silence-max</c> and <c>run.suspicion</c>.</summary>
    Silence = 1,

    /// <summary><c>run.reconnect-grace</c>.</summary>
    Reconnect = 2,

    /// <summary><c>aggregation.stage-timeout</c>.</summary>
    Stage = 4,

    All = Silence | Reconnect | Stage,
}
