namespace FedActors.Seed.Operations;

/// <summary>Finds the reason why <c>fedactors steer</c> must not change a run. Nothing is stored before this check.</summary>
internal static class SteeringCheck
{
    /// <param name="earlier">The changes that are already in effect.</param>
    /// <param name="led">The run's progress; null if it is not offered to sites.</param>
    public static string? Refusal(FederationOptions options, Steering earlier, Steering change, RunProgress? led)
    {
        PacingChange pacing = change.Pacing!;
        RunOptions run = change.ApplyTo(earlier.ApplyTo(options.Run));
        string? reason = options.Study is not null
            ? "analyses and trees wait for every site. `fedactors resume --without SITE` continues without one"
            : run.IsAutoPaced && (pacing.IsAdaptive == true || pacing.SizesTasks == true)
                ? "run.deadline = auto already adapts deadlines and sizes tasks. Add --deadline with a duration"
            : !run.IsAutoPaced && (pacing.DeadlineMin ?? pacing.DeadlineMax) is not null
                ? "--deadline-min and --deadline-max apply only to automatic pacing. Add --deadline auto"
            : pacing.DeadlineMin is not null && !run.UsesDeadlineMin
                ? $"--deadline-min applies only with {RunOptions.DeadlineMinCondition}. Omit it"
            : run.SelectsAll && led?.HasRounds == true && change.MembersMin > run.UploadsMin
                ? "with run.cohort = all, run.members-min applies only to the first round. Use --uploads-min"
            : led?.SitesWith(site => site.UploadsMin > change.UploadsMin) is [_, ..] sites
                ? $"the policy or approval of {string.Join(", ", sites)} requires more than {change.UploadsMin} updates in a round. "
                    + $"`fedactors resume --uploads-min {change.UploadsMin}` asks the sites to decide again"
            : null;
        return FewerSites.Refusal(options.Run, earlier, change with { Pacing = pacing.After(earlier.Pacing) })
            ?? (reason is null ? null : RunAdvice.For(options.Name, $"The run was not changed: {reason}."));
    }

    /// <summary>Says how the steered run differs from one that began with the same deadline; null if it does not.</summary>
    public static string? Note(FederationOptions options, Steering change) =>
        change.Pacing?.IsAuto == true && options.Run.Late == LateUpdatePolicy.Refuse && PacedRun.CanCarry(options)
            ? "the run keeps run.late = refuse, so its rounds wait for late updates. To count them in later rounds instead, "
                + "start a new run with run.deadline = auto and run.late = carry"
            : null;
}
