namespace FedActors.Seed.Operations;

/// <summary>Error responses shared by several operator requests.</summary>
internal static class Problems
{
    public static Problem BadSettings(string detail) =>
        new(Reasons.StatusOf(Reasons.BadSettings), Reasons.BadSettings, detail, Retryable: false);

    /// <summary>
    /// Returns the error response for a request that only the leader can serve, or null if this seed node is the leader.
    /// </summary>
    public static Problem? NotLeading(SeedState state) => state.IsLeading ? null : new Problem(
        Reasons.StatusOf(Reasons.NotLeader), Reasons.NotLeader,
        "Only the leader accepts this request, and this seed node is not the leader. `fedactors status` shows the leader; if "
        + "there is none, try again.",
        Retryable: true);
}
