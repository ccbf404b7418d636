namespace FedActors.Seed.Operations;

/// <summary>An order to repeat a run with other sites.</summary>
/// <param name="Led">The run's progress; null if it is not offered to sites.</param>
internal sealed record RunRestart(
    RegisteredRun Run, FederationOptions Options, RestartOrder Order, SiteRoster Roster, RunProgress? Led)
{
    /// <summary>Returns the settings of the new run.</summary>
    /// <exception cref="MalformedInputException">The run cannot be restarted with these sites.</exception>
    public static string DeriveSettings(SeedView view, RegisteredRun known, RestartOrder order, RunProgress? led)
    {
        RunCatalog runs = view.Catalog;
        var restart = new RunRestart(known, StartedRuns.OptionsOf(runs.Reader, runs.Store, known), order, view.Sites.Roster(), led);
        if (order.With?.Except(restart.Roster.Connected.Except(restart.Roster.Revoked)).ToArray() is [var absent, ..])
        {
            throw restart.Refuse($"no site named {absent} is connected. `fedactors members` lists the sites.");
        }

        FederationOptions run = runs.FindOperations(restart.Options).ChangeSites(view, restart);
        return EffectiveConfiguration.Json(run with
        {
            Name = NextRun.NameAfter(known.RunId, next => runs.Find(next) is not null),
            Export = new ExportOptions(), Run = run.Run with { StartedBy = null },
        });
    }

    public MalformedInputException Refuse(string reason) => new($"run {Run.RunId}", reason);
}
