namespace FedActors.Seed.Operations;

/// <summary>Finds the reasons why <c>fedactors steer</c> must not change a run. Nothing is stored before this check.</summary>
internal static class SteeringCheck
{
    /// <param name="earlier">The changes that are already in effect.</param>
    /// <param name="led">The run's progress; null if it is not offered to sites.</param>
    public static string? Refusal(FederationOptions options, Steering earlier, Steering change, RunProgress? led)
    {
        if (options.Study is not null)
        {
            return "The run was not changed: analyses and trees wait for every site. "
                + $"`{new NextStep.ResumeWithout(["SITE"]).Render(options.Name)}` continues without one.";
        }

        SettingRules rules = SteeringRules.AddEffects(
            new(), change.ApplyTo(earlier.ApplyTo(options.Run)), change, led?.HasRounds == true,
            led?.SitesWith(site => site.UploadsMin > change.UploadsMin) ?? []);
        Steering total = change with { Pacing = change.Pacing!.After(earlier.Pacing) };
        return FewerSites.FindRefusal(options.Run, earlier, total, rules);
    }

    /// <summary>Says how the steered run differs from one that began with the same deadline; null if it does not.</summary>
    public static string? Note(FederationOptions options, Steering change) =>
        change.Pacing?.IsAuto == true && options.Run.Late == LateUpdatePolicy.Refuse && PacedRun.CanCarry(options)
            ? "the run keeps run.late = refuse, so its rounds wait for late updates. To count them in later rounds instead, "
                + "start a new run with run.deadline = auto and run.late = carry"
            : null;
}
