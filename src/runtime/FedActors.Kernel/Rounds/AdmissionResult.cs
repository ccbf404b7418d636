namespace FedActors.Core.Rounds;

/// <summary>The outcome of validating an update and adding it to the sum, with the reason for a refusal.</summary>
/// <param name="Kind">Whether the update was added, refused or missing.</param>
/// <param name="Detail">For a refusal, a description of the invalid value and the allowed values.</param>
internal sealed record AdmissionResult(AdmissionOutcome Kind, string? Detail = null)
{
    /// <summary>The result for an update that was added to the sum.</summary>
    public static AdmissionResult Added { get; } = new(AdmissionOutcome.Added);

    /// <summary>The <see cref="ValueLimit.CountExcess"/> of a refused update, if the order has asked for it.</summary>
    internal int Excess { get; init; }
}
