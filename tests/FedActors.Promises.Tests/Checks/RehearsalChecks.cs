using System.Text.Json.Nodes;

namespace FedActors.Promises.Tests.Checks;

/// <summary>The simulator shows what happens to the sites, and uses the cluster's method.</summary>
internal static class RehearsalChecks
{
    // Nodes draw other batches than simulated sites, which moves the end of a run. Another method moves it much further.
    private const double RoundsFactorMax = 3;

    private enum Attendance { AllSites, AbsentSite }

    public static Variants ShowsEvents { get; } = Variants.Create(ListSetups, ShowsEventsIn);

    public static Variants MatchesCluster { get; } = Variants.Create(ListClusters, CompareWithCluster);

    private static (SiteMix Mix, Attendance Attendance)[] ListClusters(Kind kind) =>
        [.. kind.ClusterMixes.SelectMany(_ => Enum.GetValues<Attendance>(), ValueTuple.Create)];

    /// <summary>Returns the setups of the checks of changing sites, so that their runs are shared.</summary>
    private static (Setup Staying, Setup Changing)[] ListSetups(Kind kind)
    {
        IEnumerable<Setup> ListOnFiles(FaultKind fault) =>
            AttendanceChecks.ListSetups(kind, fault).Select(setup => setup with { Source = Source.File });
        return [.. ListOnFiles(FaultKind.Straggler).Zip(ListOnFiles(FaultKind.Dropout))];
    }

    private static void ShowsEventsIn(Kind kind, int seed, (Setup Staying, Setup Changing) setups)
    {
        FaultKind[] ofFixedSites = [FaultKind.Straggler, FaultKind.KilledLeader];
        foreach (FaultKind each in kind is FormulaKind ? ofFixedSites : [.. ofFixedSites, FaultKind.Dropout, FaultKind.Newcomer])
        {
            Setup setup = ofFixedSites.Contains(each) ? setups.Staying : setups.Changing;
            (_, Trial trial, TrialPlan plan) = AttendanceChecks.Draw(kind, seed, setup, each);
            Promise.Require(IsShown(plan.Faults[0], trial), Reason.NotShown, $"{trial}: the result does not show the event.");
        }

        string page = File.ReadAllText($"{ClusterTrial.Prepare(kind, kind.DrawForCluster(seed)).Rehearsal}/index.html");
        Promise.Require(
            page.Contains("id=\"timeline\"", StringComparison.Ordinal), Reason.NotShown, "The report has no timeline.");
    }

    private static void CompareWithCluster(Kind kind, int seed, (SiteMix Mix, Attendance Attendance) cluster)
    {
        Action<Kind, Problem> compare = cluster.Attendance == Attendance.AllSites ? CompareWithAllSites : CompareWithAbsentSite;
        compare(kind, kind.Draw(Shape.Ordinary, Draws.ShareSeed(seed, ListClusters(kind).Length), cluster.Mix));
    }

    private static void CompareWithAbsentSite(Kind kind, Problem problem)
    {
        static bool GivesModel(Action run)
        {
            try
            {
                run();
                return true;
            }
            catch (BrokenPromiseException broken) when (broken.Reason == Reason.NoModel)
            {
                return false;
            }
        }

        var absence = new Fault(FaultKind.NeverComes, Problem.SiteNames[^1], Round: 1);
        bool real = GivesModel(() => ClusterTrial.RunWithAbsentSite(kind, problem));
        bool simulated = GivesModel(() => Trial.Run(kind, problem, kind.BriefRounds, absence));
        Promise.Require(real == simulated, Reason.OtherMethod, $"Only the {(real ? "cluster" : "simulator")} gives a model.");
    }

    private static void CompareWithAllSites(Kind kind, Problem problem)
    {
        var trial = ClusterTrial.Run(kind, problem);
        TableChecks.RequireGood(kind, trial);
        JsonNode rehearsed = JsonNode.Parse(File.ReadAllText($"{trial.Rehearsal}/output.json"))!;
        if (kind is { Method: not null } and not PrivateKind)
        {
            static string Identify(JsonNode result) => (result["modelDigest"] ?? result["analysis"]!["terms"]!).ToJsonString();
            (string own, string other) = (Identify(trial.Results), Identify(rehearsed));
            Promise.Require(
                own == other, Reason.OtherMethod, $"Exact sums give {own} on the cluster, and {other} in simulation.");
            return;
        }

        (int real, int simulated) = ((int)trial.Results["rounds"]!, (int)rehearsed["committedRounds"]!);
        string figures = $"The cluster takes {real} rounds, and the simulation {simulated}.";
        TestContext.Current.TestOutputHelper?.WriteLine(figures);
        Promise.Require(Math.Max(real, simulated) <= RoundsFactorMax * Math.Min(real, simulated), Reason.OtherMethod, figures);
    }

    private static bool IsShown(Fault fault, Trial trial)
    {
        IReadOnlyList<Round> rounds = trial.Result.Rounds;
        return fault.Kind switch
        {
            FaultKind.Straggler => trial.FindNaming(fault.SiteName) is not null
                || trial.Result.Sites.Any(site => site.Name == fault.SiteName && site.TaskShare < 1)
                || rounds.Any(round => round.Stragglers.Contains(fault.SiteName)),
            FaultKind.Dropout => rounds.Any(round => round.Dropouts.Contains(fault.SiteName)),
            FaultKind.Newcomer =>
                rounds.FirstOrDefault(round => round.Contributors.Contains(fault.SiteName))?.Number >= fault.Round,
            _ => rounds[^1].LeaderEpoch > rounds[0].LeaderEpoch,
        };
    }
}
