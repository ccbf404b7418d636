namespace FedActors.Core.Rounds;

/// <summary>How a round was paced. Only runs with automatic pacing or an operator's changes record it.</summary>
/// <param name="Deadline">The fixed deadline, or the duration that automatic pacing aimed at.</param>
/// <param name="SteeredBy">Who last changed the pacing or the quorum; null if nobody has.</param>
internal sealed record RoundPacing(
    bool IsAuto, TimeSpan Deadline, bool SizesTasks, int UploadsMin, int MembersMin, string? SteeredBy = null);
