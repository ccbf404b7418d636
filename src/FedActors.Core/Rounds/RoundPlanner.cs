namespace FedActors.Core.Rounds;

/// <summary>Sets the bounds of a round: who is asked, how long, how many are needed, and the scale in which its sum cannot overflow.</summary>
internal static class RoundPlanner
{
    public static RoundPlan Plan(
        RoundSetting setting, RunMembers members, int[] cohort, int attempt, Sha256Digest model, Instant now, TimeSpan deadline, TaskSizer sizer, Func<ClientId, RoundNumber?> lastCountedOf)
    {
        (RunOptions options, Roster roster, RoundNumber round) = (setting.Options, members.Roster, setting.Committed.Next);
        RoundPrivacy? privacy = PrivacyOf(options, setting.ClipNorm);
        var slots = new PlannedSlot[cohort.Length];
        long weightMax = 1, weightTotal = 0;
        for (int slot = 0; slot < slots.Length; slot++)
        {
            var client = new ClientId(cohort[slot]);
            long examples = roster.ExamplesOf(client);
            RegionSize? region = members.RegionOf(client);
            SlotBudget? budget = region is not null ? null : sizer.BudgetOf(members.CapabilitiesOf(client), now, deadline);
            LocalTraining? sized = region is not null ? null : sizer.LocalOf(client, examples, round, deadline, budget?.LinkSeconds ?? 0);
            slots[slot] = new PlannedSlot(client, roster.IncarnationOf(client), examples, sized is null ? null : Clipped(sized, privacy), budget,
                LastCounted: lastCountedOf(client), Region: region);
            weightMax = Math.Max(weightMax, region?.WeightMax ?? setting.WeightOf(examples));
            weightTotal += region?.WeightTotal ?? setting.WeightOf(examples);
        }

        if (options.Late == LateUpdatePolicy.Carry)
        {
            // Room for as much again as the cohort itself brings; a carried update beyond it is refused as late.
            weightMax = Math.Max(weightMax, setting.WeightOf(Math.Max(1, options.ExamplesMax >> 8)));
            weightTotal = Math.Max(2 * weightTotal, weightMax);
        }

        FixedPointScale scale = ScaleOf(options, setting.Strategy, privacy, weightMax, weightTotal);
        MaskedTask? masked = MaskedOf(options, round, attempt, model, slots.Length, privacy, scale, slots.Sum(slot => slot.Region?.Centres ?? 1));
        return new RoundPlan
        {
            Round = round,
            Attempt = attempt,
            Model = model,
            Slots = slots,
            // Poisson sampling takes whoever was drawn: closing on the first to come would be another sampling than the one that is accounted.
            UploadsWanted = privacy is null && options.Selection.Kind != SelectionKind.Poisson ? Math.Min(options.CohortSize, slots.Length) : slots.Length,
            UploadsMin = privacy is null ? options.UploadsMin : Math.Min(options.UploadsMin, slots.Length),
            StartedAt = now,
            Deadline = now + deadline,
            Scale = scale,
            Denominator = privacy?.Denominator,
            Privacy = privacy,
            Local = Clipped(options.Local, privacy),
            Masked = options.Local.WantsMetrics && masked is not null ? WithMetrics(masked, slots, members) : masked,
        };
    }

    /// <summary>Makes room for named metrics, unless a member would not know the longer vector. Paillier sums are short.</summary>
    private static MaskedTask WithMetrics(MaskedTask masked, PlannedSlot[] slots, RunMembers members)
    {
        const int PaillierSlots = 8;
        SecAggSetting setting = masked.Setting with { MetricSlots = masked.Setting.IsMasked ? MetricDigits.SlotsMax : PaillierSlots };
        bool isKnown = slots.All(slot => slot.Region is null && members.CapabilitiesOf(slot.Client) is not { MasksMetrics: false });
        return isKnown && setting.Validate() is null ? masked with { Setting = setting } : masked;
    }

    /// <summary>The same round as the run above asks it of this region.</summary>
    public static RoundPlan ForRegion(RoundPlan plan, RegionTask task, RoundSetting setting, Instant deadline)
    {
        // Whoever has come since the region announced itself has no room in the sum above.
        long examplesMax = task.Order?.ExamplesMax ?? task.ExamplesMax, weightMax = task.Order?.WeightMax ?? long.MaxValue;
        var slots = new List<PlannedSlot>(plan.Slots.Count);
        foreach (PlannedSlot slot in plan.Slots)
        {
            long weight = setting.WeightOf(slot.ExamplesMax);
            if (slot.ExamplesMax <= examplesMax && weight <= weightMax)
            {
                slots.Add(slot);
                (examplesMax, weightMax) = (examplesMax - slot.ExamplesMax, weightMax - weight);
            }
        }

        return plan with
        {
            TaskAbove = task,
            Slots = slots,
            UploadsWanted = Math.Min(plan.UploadsWanted, slots.Count),
            Deadline = deadline,
            Scale = task.Order?.Scale ?? plan.Scale,
            Local = task.Local,
            // Sums of masked updates are masked again, and added up above, in one ring.
            Masked = task is { Order: not null, Masked: { } above } && plan.Masked is { } own ? own with { Setting = own.Setting with { Encoding = above.Setting.Encoding } } : plan.Masked,
        };
    }

    /// <summary>A round above that this region was not in, or not in time: nobody is asked, and the record says what it made.</summary>
    public static RoundPlan Missed(RoundNumber round, int attempt, Sha256Digest model, Instant now, TimeSpan deadline, RegionTask next) => new()
    {
        Round = round,
        Attempt = attempt,
        Model = model,
        ModelAbove = next.Model,
        Slots = [],
        UploadsWanted = 0,
        UploadsMin = 0,
        StartedAt = now,
        Deadline = now + deadline,
        Scale = next.Order?.Scale ?? FixedPointScale.For(1, 1, 1),
        Local = next.Local,
    };

    /// <summary>What the first round asks of each of a full cohort where updates are hidden and private; null where they are not both.</summary>
    public static MaskedTask? NoisyTaskOf(RunOptions options)
    {
        RoundPrivacy? privacy = PrivacyOf(options, options.ClipNorm);
        return privacy is null ? null : MaskedOf(
            options, new RoundNumber(1), 1, default, options.SlotsMax, privacy, ScaleOf(options, null, privacy, weightMax: 1, weightTotal: options.SlotsMax));
    }

    /// <summary>What a member is asked that is asked what all are.</summary>
    public static PlannedSlot SlotOf(Roster roster, ClientId client) => new(client, roster.IncarnationOf(client), roster.ExamplesOf(client));

    /// <summary>A version begins with an empty buffer and nobody asked: whoever is free is invited.</summary>
    public static RoundPlan PlanVersion(RunOptions options, VersionOptions versions, RoundNumber round, int attempt, Sha256Digest model, Instant now) => new()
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

    private static FixedPointScale ScaleOf(RunOptions options, Strategy? strategy, RoundPrivacy? privacy, long weightMax, long weightTotal)
    {
        var finest = FixedPointScale.For(options.UpdateValueMax, weightMax, Math.Max(1, weightTotal));
        finest = strategy is null ? finest : finest.WithNumbers(strategy.SharedNumbers.Count, strategy.SharedNumberMax);
        return privacy is null ? finest : SumNoise.ScaleFor(privacy, finest);
    }

    private static MaskedTask? MaskedOf(
        RunOptions options, RoundNumber round, int attempt, Sha256Digest model, int slots, RoundPrivacy? privacy, FixedPointScale scale, int? centres = null) =>
        options.Encryption?.TaskFor(
            options.RunId, round, attempt, model, slots, Math.Min(options.UploadsMin, slots), privacy?.ClipNorm ?? options.ClipNorm, privacy, scale.Exponent, centres);

    /// <summary>A version whose updates are masked: its cohort is done with training, and nobody else is waited for.</summary>
    public static RoundPlan PlanMasked(
        RunOptions options, VersionOptions versions, PlannedSlot[] cohort, RoundNumber round, int attempt, Sha256Digest model, Instant now)
    {
        RoundPlan plan = PlanVersion(options, versions, round, attempt, model, now);
        return plan with
        {
            Slots = cohort,
            UploadsWanted = cohort.Length,
            UploadsMin = Math.Min(options.UploadsMin, cohort.Length),
            Masked = MaskedOf(options, round, attempt, model, cohort.Length, privacy: null, plan.Scale),
        };
    }

    private static LocalTraining Clipped(LocalTraining local, RoundPrivacy? privacy) => privacy is null
        ? local
        : local with { ClipNorm = privacy.ClipNorm, TellWithinClip = privacy.CountNoise is not null };

    public static RoundPrivacy? PrivacyOf(RunOptions options, double clipNorm) => options.Privacy?.ForRound(clipNorm, options.CohortSize);
}
