namespace FedActors.Core;

/// <summary>
/// A site's deliberate refusal of a task. The protocol carries it as a prefix of <c>TaskDeclined.Reason</c>, which only this
/// type interprets.
/// </summary>
/// <param name="Detail">The name of the violated rule if the policy refuses; otherwise why the site refuses a query.</param>
internal sealed record TaskRefusal(bool IsOfPolicy, string Detail)
{
    public const string PolicyPrefix = "policy: ", QueryPrefix = "refused: ";

    /// <summary>The site knows rounds that the leader does not know, so the leader may be stale.</summary>
    public static TaskRefusal Chain { get; } = new(IsOfPolicy: true, "chain");

    /// <summary>Returns the refusal that a reason encodes, or null if the task failed for another reason.</summary>
    public static TaskRefusal? Decode(string reason) =>
        reason.StartsWith(PolicyPrefix, StringComparison.Ordinal) ? new(IsOfPolicy: true, reason[PolicyPrefix.Length..])
        : reason.StartsWith(QueryPrefix, StringComparison.Ordinal) ? new(IsOfPolicy: false, reason[QueryPrefix.Length..])
        : null;
}
