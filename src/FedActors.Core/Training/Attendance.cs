namespace FedActors.Core.Training;

/// <summary>Tracks which sites of an automatic run have joined, are missing or have returned.</summary>
/// <param name="isMember">Whether a site is still connected to the run.</param>
internal sealed class Attendance(RunOptions options, Func<ClientId, bool> isMember)
{
    /// <summary>Among more sites than this, one site makes no difference.</summary>
    public const int SitesMax = 200;

    /// <summary>Only this many returns prolong a run, so that a site cannot keep it alive by rejoining.</summary>
    public const int ReturnsMax = 6;

    // The size that is assumed for a site that withholds its own.
    private const long RowsUnknown = 1000;

    public static long CountRows(PlannedSlot slot) => slot.ExamplesMax > 1 ? slot.ExamplesMax : RowsUnknown;

    /// <summary>Whether every round asks all sites that can take part, instead of a sample.</summary>
    public bool AsksAll(TrainingControl control) => options.SelectsAll || options.CohortSize >= control.Seen.Count;

    /// <summary>Adds the sites that the round asks for the first time.</summary>
    public TrainingControl AdmitNewcomers(TrainingControl control, RoundPlan plan)
    {
        // Under differential privacy, the sites' sizes and presence must not influence the model.
        if (options.Privacy is not null || options.Local.ExamplePrivacy is not null || control.Seen.Count >= SitesMax)
        {
            return control;
        }

        PlannedSlot[] joined = [.. plan.Slots.ExceptBy(control.Seen, slot => slot.Client.Value)];
        if (joined.Length == 0)
        {
            return control;
        }

        long[] sizes = [.. joined.Select(CountRows)];
        double squares = ((double)control.Rows * control.SiteRows) + sizes.Sum(size => (double)size * size);
        long rows = control.Rows + sizes.Sum();
        control = control with
        {
            Rows = rows,
            SiteRows = (long)(squares / rows),
            Seen = [.. control.Seen.Concat(joined.Select(slot => slot.Client.Value)).Take(SitesMax)],
        };
        return plan.Round.Value == 1 ? control : Prolong(control, plan.Round.Value - 1) with { ArrivedAt = plan.Round.Value };
    }

    /// <summary>Returns the sites that can be expected to teach the model in or around this round.</summary>
    public int[] ListPresent(TrainingControl control, RoundPlan plan)
    {
        if (!AsksAll(control))
        {
            return [.. control.Seen.Where(site => isMember(new ClientId(site))).Except(control.Excluded ?? [])];
        }

        // A site that has hung is still asked, so a missing site is present only once it has delivered again.
        int[] asked = [.. plan.Slots.Select(slot => slot.Client.Value).Except(control.Excluded ?? [])];
        int[] steady = [.. asked.Except(control.MissingSites)];
        return steady.Length > 0 ? steady : asked;
    }

    /// <summary>Whether none of the round's sites counted in the last round, as at a change of shifts.</summary>
    public bool IsHandover(TrainingControl before, RoundPlan plan) =>
        options.SelectsAll && before.Seen.Count is > 0 and < SitesMax
        && !before.Seen.Except(before.MissingSites).Intersect(plan.Slots.Select(slot => slot.Client.Value)).Any();

    /// <summary>Notes who has missed the closed round. A site that is back after a long absence prolongs the run.</summary>
    public TrainingControl Record(TrainingControl control, RoundRecord record)
    {
        if (control.Seen.Count >= SitesMax)
        {
            return control with { Missing = null };
        }

        int round = record.Round.Value;
        Dictionary<int, int> since = (control.Missing ?? []).ToDictionary(each => each.Site, each => each.Since);
        MissingSite[] missing =
        [
            .. control.Seen.Except(record.Accepted.Select(update => update.Client.Value)).Except(control.Excluded ?? [])
                .Where(site => AsksAll(control) || !isMember(new ClientId(site)))
                .Select(site => new MissingSite(site, since.GetValueOrDefault(site, round))),
        ];

        // A site that delivers a late update was slow, not absent.
        bool hasReturn = record.Accepted.Any(update => update.Key.Round == record.Round
            && round - since.GetValueOrDefault(update.Client.Value, round) >= ValidationPool.Chances);
        control = control with { Missing = missing.Length > 0 ? missing : null };
        if (!hasReturn || control.HasRecentJoin(round) || control.Returns >= ReturnsMax)
        {
            return control;
        }

        return Prolong(control, round) with { Returns = (control.Returns ?? 0) + 1 };
    }

    public TrainingControl Prolong(TrainingControl control, int round)
    {
        // The optimum has moved. If a site leaves on the way to the new one, only scores can show which model to keep.
        if (control is { TakesConvexSteps: true, AnnealsAfter: not null, History: not null, LacksValidation: false })
        {
            return control.CatchUp(round) with { AnnealsAfter = null, Evidence = ValidationEvidence.None };
        }

        bool annealsAgain = control.AnnealsAfter is not null && options.Automatic!.ChoosesEnd;
        return annealsAgain ? control.CatchUp(round).Anneal(round) : control.CatchUp(round);
    }
}
