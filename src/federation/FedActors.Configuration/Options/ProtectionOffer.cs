using System.Text.Json.Nodes;

namespace FedActors.Configuration.Options;

/// <summary>
/// What a run does to protect updates. The adapter of a Flower or NVFlare client compares it with what the app asks for.
/// </summary>
/// <param name="Masks">The secure aggregation parameters; null if updates are not masked.</param>
internal sealed record ProtectionOffer(int Cohort, int Rounds, double? ClipNorm, PrivacyTerms? Privacy, MaskPlan? Masks)
{
    /// <summary>For a client that sends no updates, such as one that only writes the initial model or evaluates.</summary>
    public static ProtectionOffer NoUpdates { get; } = new(0, 0, null, null, null);

    public static ProtectionOffer Of(RunOptions run) => run.IsEvaluation ? NoUpdates
        : new(run.CohortSize, run.RoundsMax, run.Privacy?.ClipNorm ?? run.Local.ClipNorm, PrivacyOf(run), MasksOf(run));

    public static PrivacyTerms? PrivacyOf(RunOptions run) => run.Privacy is not { } promised ? null : new PrivacyTerms(
        PrivacyUnit.Client, promised.Mechanism, promised.ClipNorm, promised.NoiseMultiplier, promised.EpsilonMax, promised.Delta,
        promised.PopulationSize);

    /// <summary>A run that selects whoever is present can promise only its smallest round.</summary>
    public static int CohortOf(RunOptions run) =>
        run.SelectsAll ? Math.Max(run.UploadsMin, Steering.MaskedMin(run)) : run.CohortSize;

    public static MaskPlan? MasksOf(RunOptions run)
    {
        if (run.Encryption is not { } encryption)
        {
            return null;
        }

        try
        {
            // An evaluation run uses however many sites are available, so it can guarantee only its minimum number of sites.
            // So can masks that follow the quorum.
            int cohort = run.IsEvaluation ? Math.Max(run.FirstMembers, run.UploadsMin) : run.Versions?.BufferSize ?? CohortOf(run);
            cohort = encryption.FollowsQuorum ? run.UploadsMin : cohort;
            return MaskPlan.Of(MaskPlanning.TaskFor(
                encryption with { Dimension = 1, WeightMax = 1 }, run.RunId, new RoundNumber(1), 1, default, cohort,
                Math.Min(run.UploadsMin, cohort), clip: 1, privacy: null).Setting);
        }
        catch (ArgumentException)
        {
            // The round cannot be planned. Omitting the plan is safe, because sites still validate the secure aggregation
            // parameters of each task.
            return null;
        }
    }

    /// <summary>Returns the fields of the adapter's <c>Offer</c>, or null if there is nothing to protect.</summary>
    public JsonObject? ToJson() => this == NoUpdates ? null : new JsonObject
    {
        // Masks for a pair meet no demand. The advice that replaces them is for the run's own cohort.
        ["cohort"] = Masks is { CohortMax: > SecAggSetting.PairSize } ? Masks.CohortMax : Cohort,
        ["rounds"] = Rounds,
        ["clip_norm"] = ClipNorm,
        ["noise_multiplier"] = Privacy?.NoiseMultiplier,
        ["epsilon"] = Privacy?.EpsilonMax,
        ["delta"] = Privacy?.Delta,
        ["colluders"] = Masks is null ? null : Math.Max(Masks.ColludersMax, Masks.Threshold - 1),
    };
}
