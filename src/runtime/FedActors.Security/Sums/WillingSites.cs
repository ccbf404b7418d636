namespace FedActors.Security.Sums;

/// <summary>Decides whether the sites that are below their limit on unmasking suffice for a sum.</summary>
internal static class WillingSites
{
    /// <inheritdoc cref="SecureSum.FindCohort"/>
    public static int? FindCohort(RunMachine run, int sites) =>
        ((SecureSum)run.Options.Sum).FindCohort(sites, run.Setting.ClipNorm);

    /// <summary>Sites that are away may return, so a run that does not know all of its sites keeps trying.</summary>
    public static bool MaySuffice(RunMachine run, int unwilling) =>
        run.Options.Population < Math.Max(run.Roster.Count, unwilling)
        || run.Options.Population - unwilling >= run.Options.SelectedMax
        || FindCohort(run, run.Options.Population - unwilling) is not null;
}
