namespace FedActors.Seed.State;

/// <summary>Advice and validation for continuing a run with fewer sites than it began with.</summary>
internal static class FewerSites
{
    /// <summary>
    /// Returns a clause that explains how to continue with the given number of sites, or null if nothing needs to change or
    /// there are no sites.
    /// </summary>
    /// <param name="run">The run's options, with earlier quorum changes applied.</param>
    public static string? Advice(RunOptions run, int sites, bool hasModel)
    {
        string options = (sites < run.MembersNeeded(hasModel) ? $" --members-min {sites}" : "")
            + (sites < run.UploadsMin ? $" --uploads-min {sites}" : "");
        return sites < 1 ? null
            : Obstacle(run, sites) is { } obstacle
                ? $"{obstacle}, so {(hasModel ? AdviseNewRun(sites) : "start a new run with other settings")}"
            : options.Length > 0 ? $"run `fedactors resume{options}` to continue with {Figures.Count(sites, "site")}"
            : null;
    }

    /// <summary>Returns the reason why an operator's quorum change is rejected, or null if it is valid.</summary>
    /// <param name="begun">The run's original options.</param>
    /// <param name="earlier">The changes that are already in effect.</param>
    public static string? Refusal(RunOptions begun, Steering earlier, Steering change, SettingRules? rules = null)
    {
        RunOptions run = change.ApplyTo(earlier.ApplyTo(begun));
        string? tooFew = change is not { MembersMin: >= 1 and int sites, UploadsMin: null or >= 1 } ? null
            : Obstacle(run, sites) is { } obstacle
                ? $"The run cannot continue with {Figures.Count(sites, "site")}: {obstacle}. Instead, {AdviseNewRun(sites)}."
            : sites < run.UploadsMin ? $"A round would still need {run.UploadsMin} updates (run.uploads-min). To allow models "
                + $"built from the updates of only {Figures.Count(sites, "site")}, add --uploads-min {sites}."
            : null;
        return change.Validate(begun, rules) is not { } flaws ? tooFew
            : $"The {(change.Pacing is null ? "quorum" : "run")} was not changed: {flaws}. {tooFew}".TrimEnd();
    }

    private static string AdviseNewRun(int sites) => "export the model, stop the run if it is active, and start a new run "
        + $"without that requirement, with run.members-min = {sites} and with model.from set to the exported file";

    private static string? Obstacle(RunOptions run, int sites) =>
        Steering.MaskedMin(run) is var masked && sites < masked ? "secure aggregation (aggregation.encryption) requires "
            + $"{masked} or more sites"
        : new Steering(null, Math.Min(sites, run.UploadsMin)).Validate(run);
}
