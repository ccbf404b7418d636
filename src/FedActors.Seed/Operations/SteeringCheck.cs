namespace FedActors.Seed.Operations;

/// <summary>Finds the reasons why <c>fedactors steer</c> must not change a run. Nothing is stored before this check.</summary>
internal static class SteeringCheck
{
    /// <param name="earlier">The changes that are already in effect.</param>
    /// <param name="led">The run's progress; null if it is not offered to sites.</param>
    /// <param name="study">Null unless the run is a study that has chosen its first sites.</param>
    public static string? Refusal(
        FederationOptions options, Steering earlier, Steering change, RunProgress? led, Study? study = null)
    {
        if (HasFixedSites(options, study))
        {
            return "The run was not changed: analyses and trees wait for every site if their sites are fixed. "
                + $"`{new NextStep.ResumeWithout(["SITE"]).Render(options.Name)}` continues without one.";
        }

        SettingRules rules = SteeringRules.AddEffects(
            new(), change.ApplyTo(earlier.ApplyTo(options.SteeredRun)), change, led?.HasRounds == true,
            led?.SitesWith(site => site.UploadsMin > change.UploadsMin) ?? []);
        Steering total = change with { Pacing = change.Pacing!.After(earlier.Pacing) };
        return FindStudyRefusal(options, study, change) ?? FewerSites.FindRefusal(options.SteeredRun, earlier, total, rules);
    }

    public static bool HasFixedSites(FederationOptions options, Study? study) =>
        options.HasFixedSites || study is { Core: null };

    /// <summary>Returns why a change that training would accept can have no effect on a study, or null.</summary>
    public static string? FindStudyRefusal(FederationOptions options, Study? study, Steering change) => study switch
    {
        _ when options is StudyOptions && change.Pacing?.SizesTasks == true =>
            "The run was not changed: this model takes no local steps. --deadline auto gives slow sites less work.",
        { Core: [_, ..] core } when change.UploadsMin < core.Count || change.MembersMin < core.Count =>
            $"The quorum was not changed: {string.Join(", ", core)} must be in every sum. "
            + $"`{new NextStep.ResumeWithout(["SITE"]).Render(options.Name)}` restarts the run without one of them.",
        { IsMasked: true } when change.UploadsMin < SecAggSetting.ConsentingCohortMin =>
            "The quorum was not changed: a site cannot mask its sums alone.",
        _ => null,
    };

    /// <summary>Says how the steered run differs from one that began with the same deadline; null if it does not.</summary>
    public static string? Note(FederationOptions options, Steering change) =>
        options is TrainingOptions training && change.Pacing?.IsAuto == true
            && options.Run.Late == LateUpdatePolicy.Refuse && PacedRun.CanCarry(training)
            ? "the run keeps run.late = refuse, so its rounds wait for late updates. To count them in later rounds instead, "
                + "start a new run with run.deadline = auto and run.late = carry"
            : null;
}
