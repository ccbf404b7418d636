namespace FedActors.Seed.Operations;

/// <summary>An operator's change of a run's quorum or pacing. Nothing is stored before it has been checked.</summary>
/// <param name="Options">The options with which the run began.</param>
/// <param name="Earlier">The changes that are already in effect.</param>
/// <param name="Led">The run's progress; null if it is not offered to sites.</param>
internal sealed record SteeringCheck(
    RegisteredRun Run, FederationOptions Options, Steering Earlier, Steering Change, RunProgress? Led)
{
    /// <summary>True for <c>fedactors resume</c>, which changes only the quorum; false for <c>fedactors steer</c>.</summary>
    public bool IsResuming => Change.Pacing is null;

    /// <summary>Returns why the rules of rounds forbid the change, or null.</summary>
    public string? FindRefusal()
    {
        if (Change.Pacing is not { } pacing)
        {
            return FewerSites.FindRefusal(Options.SteeredRun, Earlier, Change);
        }

        SettingRules rules = SteeringRules.AddEffects(
            new(), Change.ApplyTo(Earlier.ApplyTo(Options.SteeredRun)), Change, Led?.HasRounds == true,
            Led?.SitesWith(site => site.UploadsMin > Change.UploadsMin) ?? []);
        Steering total = Change with { Pacing = pacing.After(Earlier.Pacing) };
        return FewerSites.FindRefusal(Options.SteeredRun, Earlier, total, rules);
    }

    /// <summary>Says how the steered run differs from one that began with the same deadline; null if it does not.</summary>
    public static string? Note(FederationOptions options, Steering change) =>
        options is TrainingOptions training && change.Pacing?.IsAuto == true
            && options.Run.Late == LateUpdatePolicy.Refuse && PacedRun.CanCarry(training)
            ? "the run keeps run.late = refuse, so its rounds wait for late updates. To count them in later rounds instead, "
                + "start a new run with run.deadline = auto and run.late = carry"
            : null;
}
