namespace FedActors.Core.Runs;

/// <summary>Builds a round's plan: its slots, deadline and quorum, and a scale at which its sum cannot overflow.</summary>
internal static class RoundPlanner
{
    /// <summary>Plans a synchronous round with these slots.</summary>
    /// <param name="lateExamples">The examples of each straggler whose update must fit into the round's sum.</param>
    public static RoundPlan Plan(
        RoundSetting setting, PlannedSlot[] slots, int attempt, Sha256Digest model, Instant now, TimeSpan deadline,
        IEnumerable<long>? lateExamples = null)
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
            // Double the total weight that the sum can hold, to make room for late updates from earlier rounds. Updates that
            // still do not fit are refused as late.
            long[] late = [.. (lateExamples ?? []).Select(setting.WeightOf)];
            weightMax = Math.Max(late.Append(weightMax).Max(), setting.WeightOf(Math.Max(1, options.ExamplesMax >> 8)));
            weightTotal = Math.Max(weightTotal + Math.Max(weightTotal, late.Sum()), weightMax);
        }

        var scale = FixedPointScale.For(options.UpdateValueMax, weightMax, Math.Max(1, weightTotal));
        var plain = new RoundPlan
        {
            Round = setting.Committed.Next,
            Attempt = attempt,
            Model = model,
            Slots = slots,
            // With Poisson sampling, the round waits for every sampled client. Closing early, on the first updates to arrive,
            // would invalidate the privacy accounting.
            UploadsWanted = options.Selection.Kind != SelectionKind.Poisson && !options.SelectsAll
                ? Math.Min(options.CohortSize, slots.Length)
                : slots.Length,
            UploadsMin = options.UploadsMin,
            HasRoom = options.Selection.Kind != SelectionKind.Poisson && slots.Length < options.SelectedMax,
            StartedAt = now,
            Deadline = now + deadline,
            Scale = scale.WithNumbers(setting.Strategy.SharedNumbers.Count, setting.Strategy.SharedNumberMax),
            Local = options.Local,
            HasRaisedLimit = options.UsualValueMax is not null,

            // An earlier leader may have unmasked this round once, so the sites might refuse a repetition.
            Guide = setting.Encoded?.Epoch == setting.Epoch ? setting.Encoded : null,
        };
        return options.Sum.Plan(setting.Rules.Adapt(plain, setting), setting.ClipNorm, carriesMetrics: true);
    }

    /// <summary>Creates a member's slot with the default training settings.</summary>
    public static PlannedSlot SlotOf(Roster roster, ClientId client) =>
        new(client, roster.IncarnationOf(client), roster.ExamplesOf(client));

    /// <summary>
    /// Plans a model version of an asynchronous run, which starts with an empty buffer and no slots. Members are invited as
    /// they become free.
    /// </summary>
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
