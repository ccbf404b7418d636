namespace FedActors.Seed.Operations;

/// <summary>Refusals that several requests of operators share.</summary>
internal static class Problems
{
    public static Problem BadSettings(string detail) =>
        new(Reasons.StatusOf(Reasons.BadSettings), Reasons.BadSettings, detail, Retryable: false);

    /// <summary>For a request that only the leader can answer; null if this seed leads.</summary>
    public static Problem? NotLeading(SeedState state) => state.IsLeading ? null : new Problem(
        Reasons.StatusOf(Reasons.NotLeader), Reasons.NotLeader,
        "Only the leading seed takes this request, and this seed does not lead. `fedactors status` names the leader; if there is none, try again.",
        Retryable: true);
}
