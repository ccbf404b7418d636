namespace FedActors.Core.Training;

/// <summary>Decides how a round preserves what absent sites have taught. Decision record 49 gives the reasons.</summary>
/// <param name="classesAt">Returns the classes that a connected site has listed; null if it has listed none.</param>
internal sealed class ProtectionPlanner(AutomaticTraining may, Attendance attendance, Func<int, IReadOnlyList<int>?> classesAt)
{
    private const int HandoversMax = 6;

    // A site can deliver and disconnect before its round closes, and its list goes with it.
    private ILookup<int, int>? _classesOfAsked;

    /// <param name="before">The last record's decisions.</param>
    /// <param name="control">The same with this round's newcomers.</param>
    public TrainingControl Plan(TrainingControl before, TrainingControl control, RoundPlan plan)
    {
        if (may.WhyNotValidated is not null || control.Seen.Count >= Attendance.SitesMax || !may.Protects)
        {
            return control with { Protection = null, CoastsBelow = null };
        }

        _classesOfAsked = plan.Slots.SelectMany(slot => ListClasses([slot.Client.Value]), (slot, label) => (slot.Client, label))
            .ToLookup(each => each.Client.Value, each => each.label);
        control = DropClassesOfExcluded(control);
        int[] present = attendance.ListPresent(control, plan);
        if (attendance.IsHandover(before, plan))
        {
            control = control with { Handovers = Math.Min(HandoversMax, (control.Handovers ?? 0) + 1) };
        }

        return control with
        {
            Protection = ProtectClasses(control, present, plan.Round.Value) ?? AverageShifts(before, control, present, plan),
            CoastsBelow = before.CoastsBelow is null ? CountUpdatesNeeded(control, present) : null,
        };
    }

    /// <summary>Notes which classes the closed round has taught, and whether the server has coasted through it.</summary>
    public TrainingControl Record(TrainingControl control, RoundRecord record)
    {
        IReadOnlyList<int> excluded = control.Excluded ?? [], known = control.Classes ?? [];
        int[] counted = [.. record.Accepted.Select(update => update.Client.Value).Except(excluded)];
        int[] taught = [.. ListClasses(counted), .. counted.SelectMany(site => _classesOfAsked?[site] ?? [])];
        int[] classes = [.. known.Union(taught).Order()];
        return control with
        {
            Classes = classes.Length > 0 ? classes : null,
            NewClassAt = known.Count > 0 && taught.Except(known).Any() ? record.Round.Value : control.NewClassAt,
            CoastsBelow = record.Accepted.Count < control.CoastsBelow ? control.CoastsBelow : null,
        };
    }

    /// <summary>Whether further training will erase a class, because the present sites cannot distil it.</summary>
    public bool WillForget(TrainingControl control, RoundPlan plan)
    {
        if (control.Protection?.Classes is not { } lost)
        {
            return false;
        }

        // A node that lists no classes may run an earlier release. A single class leaves nothing to learn.
        return !may.Distils || control.Classes?.Count - lost.Count < 2
            || attendance.ListPresent(control, plan).Any(site => classesAt(site) is null);
    }

    private TrainingControl DropClassesOfExcluded(TrainingControl control)
    {
        if (control is not { Excluded: { } excluded, Classes: { } known })
        {
            return control;
        }

        IEnumerable<int> trusted = ListClasses(control.Seen.Except(excluded)).Concat(control.Protection?.Classes ?? []);
        return control with { Classes = [.. known.Except(ListClasses(excluded).Except(trusted))] };
    }

    private Protection? ProtectClasses(TrainingControl control, int[] present, int round)
    {
        int[] lost = [.. (control.Classes ?? []).Except(ListClasses(present))];
        if (lost.Length == 0 || !control.Seen.Except(present).Any())
        {
            return null;
        }

        // A further lost class needs a teacher that has learnt it until now.
        bool keepsTeacher = control.Protection?.Classes is { } earlier && !lost.Except(earlier).Any();
        return new Protection(keepsTeacher ? control.Protection!.Since : round) { Classes = lost };
    }

    /// <summary>A shift that takes over a converged model moves it only by its own share of the rows.</summary>
    private Protection? AverageShifts(TrainingControl before, TrainingControl control, int[] present, RoundPlan plan)
    {
        double share = (double)plan.Slots.Sum(Attendance.CountRows) / control.Rows;
        bool bringsClass = ListClasses(present).Except(control.Classes ?? []).Any();
        if (share >= 1 || bringsClass || !may.ChoosesOptimizer)
        {
            return null;
        }

        share = Math.Max(Protection.ShareMin, share);
        if (attendance.IsHandover(before, plan))
        {
            return before.HasStalled ? new Protection(plan.Round.Value) { Share = share } : null;
        }

        return control.Protection is { Share: not null } running ? running with { Share = share } : null;
    }

    /// <summary>Returns the number of updates that is certain to include every class; null if any update does.</summary>
    private int? CountUpdatesNeeded(TrainingControl control, int[] present)
    {
        if (!may.Distils || control.Classes is null || !attendance.AsksAll(control))
        {
            return null;
        }

        int[] listing = [.. present.Where(site => classesAt(site) is not null)];
        int holdersMin = ListClasses(listing).CountBy(label => label).Select(each => each.Value).Append(listing.Length).Min();
        return holdersMin < listing.Length ? present.Length - holdersMin + 1 : null;
    }

    private IEnumerable<int> ListClasses(IEnumerable<int> sites) =>
        sites.SelectMany(site => classesAt(site) ?? []).Where(label => label is >= 0 and < Capabilities.ClassesMax);
}
