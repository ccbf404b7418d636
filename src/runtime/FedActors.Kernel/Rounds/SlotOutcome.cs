namespace FedActors.Core.Rounds;

/// <summary>The state or final outcome of one slot in a round.</summary>
internal enum SlotOutcome
{
    /// <summary>The task has been sent but not yet acknowledged.</summary>
    Asked,

    /// <summary>The client acknowledged the task and is training or uploading.</summary>
    Training,

    /// <summary>The update has arrived and is being validated and added.</summary>
    Folding,

    /// <summary>The update is in the sum.</summary>
    Counted,

    /// <summary>The client had not delivered its update when the round closed.</summary>
    Straggler,

    /// <summary>The client was lost, left the run, or lost its task in a restart.</summary>
    DroppedOut,

    /// <summary>The client declined the task.</summary>
    Declined,

    /// <summary>The update arrived but failed validation.</summary>
    Refused,

    /// <summary>
    /// The client was still training when a newer model version was created. The client's update counts towards a later
    /// version.
    /// </summary>
    GoesOn,
}
