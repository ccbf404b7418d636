namespace FedActors.Core.Rounds;

/// <summary>Sets the bounds of a round: who is asked, how long, how many are needed, and the scale in which its sum cannot overflow.</summary>
internal static class RoundPlanner
{
    public static RoundPlan Plan(
        RoundSetting setting, RunMembers members, int[] cohort, int attempt, Sha256Digest model, Instant now, TimeSpan deadline, TaskSizer sizer, Func<ClientId, RoundNumber?> lastCountedOf)
    {
        (RunOptions options, Roster roster, RoundNumber round) = (setting.Options, members.Roster, setting.Committed.Next);
        var slots = new PlannedSlot[cohort.Length];
        long weightMax = 1, weightTotal = 0;
        for (int slot = 0; slot < slots.Length; slot++)
        {
            var client = new ClientId(cohort[slot]);
            long examples = roster.ExamplesOf(client);
            RegionSize? region = members.RegionOf(client);
            SlotBudget? budget = region is not null ? null : sizer.BudgetOf(members.CapabilitiesOf(client), now, deadline);
            LocalTraining? sized = region is not null ? null : sizer.LocalOf(client, examples, round, deadline, budget?.LinkSeconds ?? 0);
            slots[slot] = new PlannedSlot(client, roster.IncarnationOf(client), examples, sized, budget,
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

        var scale = FixedPointScale.For(options.UpdateValueMax, weightMax, Math.Max(1, weightTotal));
        var plain = new RoundPlan
        {
            Round = round,
            Attempt = attempt,
            Model = model,
            Slots = slots,
            // Poisson sampling takes whoever was drawn: closing on the first to come would be another sampling than the one that is accounted.
            UploadsWanted = options.Selection.Kind != SelectionKind.Poisson ? Math.Min(options.CohortSize, slots.Length) : slots.Length,
            UploadsMin = options.UploadsMin,
            StartedAt = now,
            Deadline = now + deadline,
            Scale = scale.WithNumbers(setting.Strategy.SharedNumbers.Count, setting.Strategy.SharedNumberMax),
            Local = options.Local,
        };
        return options.Sum.Plan(plain, setting.ClipNorm, members);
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

    /// <summary>A version whose updates are masked: its cohort is done with training, and nobody else is waited for.</summary>
    public static RoundPlan PlanMasked(
        RunOptions options, VersionOptions versions, PlannedSlot[] cohort, RoundNumber round, int attempt, Sha256Digest model, Instant now)
    {
        RoundPlan plain = PlanVersion(options, versions, round, attempt, model, now) with
        {
            Slots = cohort,
            UploadsWanted = cohort.Length,
            UploadsMin = Math.Min(options.UploadsMin, cohort.Length),
        };
        return options.Sum.Plan(plain, options.ClipNorm, members: null);
    }
}
