namespace FedActors.Core.Rounds;

/// <summary>The outcome of validating an update and adding it to the sum.</summary>
internal enum AdmissionOutcome
{
    /// <summary>The update was added to the sum.</summary>
    Added,

    /// <summary>The update failed validation. The sum is unchanged.</summary>
    Refused,

    /// <summary>The update's body was not found.</summary>
    BodyMissing,

    /// <summary>A body was only partly added and could not be rolled back, so the whole sum is unusable.</summary>
    SumLost,
}
