namespace FedActors.Promises.Tests.Checks;

/// <summary>The result names the faults that were injected, and no others.</summary>
internal static class AccountChecks
{
    // A slower site has affected the run if it has prolonged the rounds by this much.
    private static readonly TimeSpan DelayMin = TimeSpan.FromSeconds(5);

    /// <summary>Shares its runs with <see cref="AttendanceChecks.SurvivesSeveral"/>.</summary>
    public static Variants NamesFaults { get; } = Variants.Create(
        kind => AttendanceChecks.ListSetups(kind, fault: null),
        (kind, seed, setup) =>
            RequireTrueAccount(AttendanceChecks.Draw(kind, seed, setup, Fault.DrawKinds(Draws.Start(seed, "faults")))));

    public static void RequireTrueAccount(AttendanceChecks.Scenario scenario)
    {
        (Trial trial, Fault[] faults) = (scenario.Faulty, scenario.Plan.Faults);
        string told = string.Join("; ", trial.Result.Sites.Select(site => $"{site.Name} {string.Join(", ", site.Incidents)}"));
        foreach (SiteParticipation site in trial.Result.Sites)
        {
            Fault? fault = Array.Find(faults, each => each.SiteName == site.Name && each.Kind != FaultKind.KilledLeader);
            string[] named = [.. site.Incidents.Select(incident => incident.Kind)];
            string[] affecting = fault is null ? [] : ListAffecting(fault, scenario);

            // A site that dies while there is no leader leaves no evidence.
            bool mayBeSilent = faults.Any(each => each.Kind == FaultKind.KilledLeader) && named.Contains("silent");
            Promise.Require(
                affecting.All(each => named.Contains(each) || (each == "dropout" && mayBeSilent)), Reason.NotNamed,
                $"{trial}: {fault} is not named. {told}");

            bool isCalledSlow =
                named.Contains("straggler") || trial.Result.Rounds.Any(each => each.Stragglers.Contains(site.Name));
            Promise.Require(
                !isCalledSlow || fault?.Kind == FaultKind.Straggler, Reason.FalseAlarm,
                $"{trial}: {site.Name} is not slow. {told}");
            Promise.Require(
                !named.Contains("dropout") || fault?.Kind is FaultKind.Dropout or FaultKind.Visitor or FaultKind.NeverComes,
                Reason.FalseAlarm, $"{trial}: {site.Name} has not dropped out. {told}");
        }
    }

    /// <summary>Returns the events of a fault that have affected a round. It reads only contributors and durations.</summary>
    private static string[] ListAffecting(Fault fault, AttendanceChecks.Scenario scenario)
    {
        IReadOnlyList<Round> rounds = scenario.Faulty.Result.Rounds;
        Round[] later = [.. rounds.Where(round => round.Number > fault.Round)];
        bool IsIn(Round round) => round.Contributors.Contains(fault.SiteName);
        bool isMissed = later.Any(round => round.Contributors is not [] && !IsIn(round));
        return fault.Kind switch
        {
            FaultKind.Straggler when isMissed || MeasureDelay(later, scenario.Calm.Result.Rounds) > DelayMin => ["straggler"],
            FaultKind.Dropout when isMissed => ["dropout"],
            FaultKind.Newcomer when rounds.Any(IsIn) => ["joined"],
            FaultKind.Visitor when rounds.Any(IsIn) => later.Length > 1 ? ["joined", "dropout"] : ["joined"],
            _ => [],
        };
    }

    /// <summary>Uses medians, because a dropout or a failover prolongs single rounds too.</summary>
    private static TimeSpan MeasureDelay(Round[] later, IReadOnlyList<Round> calm)
    {
        static TimeSpan Median(IReadOnlyList<Round> rounds) =>
            rounds.Select(round => round.Duration).Order().ElementAtOrDefault((rounds.Count - 1) / 2);
        return Median(later) > 3 * Median(calm) ? (Median(later) - Median(calm)) * later.Length : TimeSpan.Zero;
    }
}
