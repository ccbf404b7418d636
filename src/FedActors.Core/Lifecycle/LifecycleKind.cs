namespace FedActors.Core.Lifecycle;

/// <summary>A <see cref="LifecycleState"/> without its details. An ended run has its outcome instead.</summary>
[JsonConverter(typeof(RecordConverters.Word<LifecycleKind>))]
internal enum LifecycleKind
{
    Queued,
    Waiting,
    Running,
    Paused,
    Finished,
    Stopped,
    Declined,
    Failed,
    Expired,
}

internal static class LifecycleKinds
{
    public static LifecycleKind Classify(this LifecycleState state) => state switch
    {
        LifecycleState.Waiting => LifecycleKind.Waiting,
        LifecycleState.Running => LifecycleKind.Running,
        LifecycleState.Paused => LifecycleKind.Paused,
        LifecycleState.Ended { Outcome: RunOutcome.Finished } => LifecycleKind.Finished,
        LifecycleState.Ended { Outcome: RunOutcome.Stopped } => LifecycleKind.Stopped,
        LifecycleState.Ended { Outcome: RunOutcome.Declined } => LifecycleKind.Declined,
        LifecycleState.Ended { Outcome: RunOutcome.Failed } => LifecycleKind.Failed,
        LifecycleState.Ended { Outcome: RunOutcome.Expired } => LifecycleKind.Expired,
        _ => LifecycleKind.Queued,
    };
}
