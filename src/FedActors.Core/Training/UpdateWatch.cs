namespace FedActors.Core.Training;

/// <summary>
/// The seed node's side of the bound on updates: it follows their usual size, and the sites that report faulty ones. All of its
/// state is in the records. Decision record 53 gives the reasons for the constants.
/// </summary>
internal static class UpdateWatch
{
    private const int StrikesToExclude = 3, StrikesMax = 6, SuspectsMax = 200;

    // Among four sites, the mean norm is this multiple of the geometric mean if one update is 37 times the others.
    private const double ExcessMax = 4;

    /// <summary>Adds the bound to the tasks. Private runs have a fixed clip bound, and their budget pays for no sizes.</summary>
    public static RoundPlan Plan(RoundPlan plan, RunOptions options)
    {
        if (plan.Control is not { } control || options is not { Privacy: null, Local.ExamplePrivacy: null })
        {
            return plan;
        }

        // Zeros would leave the others' masked updates in a sum of fewer sites, and a robust rule might select them.
        var bound = new UpdateBound
        {
            Usual = control.Updates?.Usual, Rows = control.Updates?.Rows,
            Shrinks = options.HidesUpdates || options.Rule is not null,
        };
        int[] excluded = [.. (control.Updates?.Suspects ?? []).Where(site => site.IsExcluded).Select(site => site.Site)];
        int sound = plan.Slots.Count(slot => !excluded.Contains(slot.Client.Value));
        if (options.HidesUpdates && sound < CountMetricSitesMin(plan, options))
        {
            // The other sites' validation losses would be left in too small a sum.
            excluded = [];
        }

        plan = plan with
        {
            Control = control with { Excluded = excluded.Length > 0 ? excluded : null },
            Slots = [.. plan.Slots.Select(slot => excluded.Contains(slot.Client.Value) ? slot with { IsExcluded = true } : slot)],
        };
        return plan.With(local => local with { Automatic = local.Automatic! with { Bound = bound } });
    }

    /// <summary>
    /// Returns a further divisor for a sum that holds a huge update which no bound has limited, as in round 1; otherwise null.
    /// </summary>
    public static double? ComputeDamping(RoundPlan plan, IClosedSum sum)
    {
        double? usual = plan.Control?.Updates?.Usual, norm;
        if (plan.Masked is null)
        {
            UpdateCheck[] checks = [.. plan.Notes.Select(note => note.Check).OfType<UpdateCheck>().OrderBy(check => check.Size)];
            usual ??= checks.Average(check => check.Size);
            norm = checks.Average(check => check is { IsUnbounded: true, Size: { } size } ? Math.Pow(2, size) : (double?)0);
        }
        else
        {
            long[]? sums = (sum as IOpenedSum)?.MetricSums ?? (sum as UnpackedSum)?.MetricSums;
            usual ??= ReadMean(SizeMetrics.Size, plan, sums, plan.Notes);
            norm = ReadMean(SizeMetrics.Norm, plan, sums, plan.Notes);
        }

        // The huge update has raised the usual size too, so dividing by the excess once would not be enough.
        double? excess = usual is { } known ? norm / Math.Pow(2, known) : null;
        return excess > ExcessMax ? Math.Round(excess.Value * excess.Value) : null;
    }

    /// <summary>Adds what a closed round has shown to the plan's decisions, from which the controller continues.</summary>
    public static RoundPlan Learn(RoundPlan plan, RoundRecord record, IReadOnlyList<UpdateNote> notes, CloseResult result)
    {
        if (plan is not { Control: { } control, Local.Automatic.Bound: not null })
        {
            return plan;
        }

        UpdateHistory past = control.Updates ?? new([]);
        double? size = plan.Masked is null
            ? FindMedian(notes.Select(note => note.Check?.Size)) : ReadMean(SizeMetrics.Size, plan, result.MetricSums, notes);
        double? usual = (size + past.Usual) / 2 ?? size ?? past.Usual;
        double? rows = FindMedian(notes.Where(note => note.Examples > 1).Select(note => (double?)note.Examples));
        var history = new UpdateHistory(
            FollowSuspects(past.Suspects, record, notes),
            usual is { } mean ? Math.Clamp(Math.Round(8 * mean) / 8, -UpdateCheck.SizeMax, UpdateCheck.SizeMax) : null,
            rows is { } count ? 1L << Math.ILogB(count) : past.Rows);
        return plan with { Control = control with { Updates = history } };
    }

    /// <summary>Returns the geometric mean of the norms in a closed round; null if they are not disclosed.</summary>
    public static double? FindTypicalNorm(RoundPlan plan, CloseResult result)
    {
        double? size = plan.Masked is null
            ? plan.Notes.Average(note => note.Check?.Size) : ReadMean(SizeMetrics.Size, plan, result.MetricSums, plan.Notes);
        return size is { } known ? Math.Pow(2, known) : null;
    }

    /// <summary>Anticipates <see cref="SecAggSetting.MetricSitesMin"/>, because the round's masks are planned later.</summary>
    private static int CountMetricSitesMin(RoundPlan plan, RunOptions options)
    {
        int survivors = SecAggOptions.CountSurvivorsMin(plan.Slots.Count, Math.Min(options.UploadsMin, plan.Slots.Count));
        return Math.Clamp(survivors, options.MaskedSitesMin, SecAggSetting.CohortMin);
    }

    private static SuspectSite[] FollowSuspects(
        IReadOnlyList<SuspectSite> known, RoundRecord record, IReadOnlyList<UpdateNote> notes)
    {
        Dictionary<int, SuspectSite> suspects = known.ToDictionary(site => site.Site);
        foreach ((AcceptedUpdate update, UpdateNote note) in record.Accepted.Zip(notes))
        {
            int site = update.Client.Value;
            bool isFaulty = note.Check is { IsFaulty: true };
            if (isFaulty && suspects.Count < SuspectsMax)
            {
                suspects.TryAdd(
                    site, new(site, record.Round.Value, Faults: 0, Strikes: 0, IsExcluded: false, WasExcluded: false));
            }

            if (suspects.TryGetValue(site, out SuspectSite? suspect))
            {
                suspects[site] = Count(suspect, isFaulty);
            }
        }

        return [.. suspects.Values.OrderBy(site => site.Site)];
    }

    private static SuspectSite Count(SuspectSite site, bool isFaulty)
    {
        int strikes = Math.Clamp(site.Strikes + (isFaulty ? 1 : -1), 0, StrikesMax);
        bool isExcluded = strikes >= StrikesToExclude || (site.IsExcluded && strikes > 0);
        return site with
        {
            Faults = site.Faults + (isFaulty ? 1 : 0), Strikes = strikes, IsExcluded = isExcluded,
            WasExcluded = site.WasExcluded || isExcluded,
        };
    }

    /// <summary>Takes the lower median, so that one of two sites cannot raise it.</summary>
    private static double? FindMedian(IEnumerable<double?> values) =>
        values.OfType<double>().Order().ToArray() is [_, ..] sorted ? sorted[(sorted.Length - 1) / 2] : null;

    private static double? ReadMean(string name, RoundPlan plan, long[]? sums, IReadOnlyList<UpdateNote> notes) =>
        sums is null ? null
        : MetricDigits.Read(sums, notes.Select(note => note.Metrics), out _, plan.Masked!.Setting.MetricSitesMin)
            ?.FirstOrDefault(metric => metric.Name == name)?.Value;
}
