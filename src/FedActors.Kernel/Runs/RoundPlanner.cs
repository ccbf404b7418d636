namespace FedActors.Core.Runs;

/// <summary>
/// Sets the bounds of a round: who is asked, how long, how many are needed, and the scale in which its sum cannot overflow.
/// </summary>
internal static class RoundPlanner
{
    /// <summary>A round that asks these slots at once.</summary>
    public static RoundPlan Plan(
        RoundSetting setting, PlannedSlot[] slots, Func<ClientId, Capabilities?> capabilitiesOf, int attempt, Sha256Digest model,
        Instant now, TimeSpan deadline)
    {
        RoundOptions options = setting.Options;
        long weightMax = 1, weightTotal = 0;
        foreach (PlannedSlot slot in slots)
        {
            weightMax = Math.Max(weightMax, slot.Region?.WeightMax ?? setting.WeightOf(slot.ExamplesMax));
            weightTotal += slot.Region?.WeightTotal ?? setting.WeightOf(slot.ExamplesMax);
        }

        if (options.Late == LateUpdatePolicy.Carry)
        {
            // Room for as much again as the cohort itself brings; a carried update beyond it is refused as late.
            weightMax = Math.Max(weightMax, setting.WeightOf(Math.Max(1, options.ExamplesMax >> 8)));
            weightTotal = Math.Max(2 * weightTotal, weightMax);
        }

        var scale = FixedPointScale.For(options.UpdateValueMax, weightMax, Math.Max(1, weightTotal));
        var plain = new RoundPlan
        {
            Round = setting.Committed.Next,
            Attempt = attempt,
            Model = model,
            Slots = slots,
            // Poisson sampling takes whoever was drawn: closing on the first to come would be another sampling than the one that
            // is accounted.
            UploadsWanted = options.Selection.Kind != SelectionKind.Poisson ? Math.Min(options.CohortSize, slots.Length)
                : slots.Length,
            UploadsMin = options.UploadsMin,
            StartedAt = now,
            Deadline = now + deadline,
            Scale = scale.WithNumbers(setting.Strategy.SharedNumbers.Count, setting.Strategy.SharedNumberMax),
            Local = options.Local,
        };
        return options.Sum.Plan(plain, setting.ClipNorm, capabilitiesOf);
    }

    /// <summary>What a member is asked that is asked what all are.</summary>
    public static PlannedSlot SlotOf(Roster roster, ClientId client) =>
        new(client, roster.IncarnationOf(client), roster.ExamplesOf(client));

    /// <summary>A version begins with an empty buffer and nobody asked: whoever is free is invited.</summary>
    public static RoundPlan PlanVersion(
        RoundOptions options, VersionOptions versions, RoundNumber round, int attempt, Sha256Digest model, Instant now) => new()
    {
        Round = round,
        Attempt = attempt,
        Model = model,
        Slots = [],
        UploadsWanted = versions.BufferSize,
        UploadsMin = options.UploadsMin,
        StartedAt = now,
        Deadline = now + options.Deadline,
        Scale = FixedPointScale.For(options.UpdateValueMax, options.FullWeight, versions.BufferSize * options.FullWeight),
        Denominator = (double)versions.BufferSize * options.FullWeight,
        Local = options.Local with { SendsModel = versions.Mixes },
    };
}
