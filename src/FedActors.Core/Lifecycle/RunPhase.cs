namespace FedActors.Core.Lifecycle;

/// <summary>What a run's rounds are doing. Earlier releases cannot read further values.</summary>
[JsonConverter(typeof(RecordConverters.Word<RunPhase>))]
internal enum RunPhase
{
    /// <summary>Only in lists of runs. A queued run's own status says that it is waiting.</summary>
    Queued,
    Waiting,
    Collecting,
    Closing,
    Paused,
    Ended,

    /// <summary>Only in lists of runs: the run has ended, and can be resumed.</summary>
    Failed,
}
