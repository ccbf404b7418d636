namespace FedActors.Core.Findings;

/// <summary>Who is missing from a run that is under way. Once it has ended, its findings say that.</summary>
/// <param name="Absent">The sites that have left and have not returned.</param>
/// <param name="Refusals">For each newcomer whose table or words the run has refused, the reason and the fix.</param>
internal sealed record MissingSites(IReadOnlyList<string> Absent, IReadOnlyList<string> Refusals)
{
    /// <summary>The events of the sites' account name those that are absent.</summary>
    public IEnumerable<string> Describe() => Refusals.Select(refusal => $"warning: {refusal}");
}
