using System.Text.Json.Nodes;

namespace FedActors.Promises.Tests.Checks;

/// <summary>The simulator shows what happens to the sites, and uses the cluster's method.</summary>
internal static class RehearsalChecks
{
    // Nodes draw other batches than simulated sites, which moves the end of a run. Another method moves it much further.
    private const double RoundsFactorMax = 3;

    public static void ShowsEvents(Kind kind, int seed)
    {
        FaultKind[] ofFixedSites = [FaultKind.Straggler, FaultKind.KilledLeader];
        foreach (FaultKind each in kind is FormulaKind ? ofFixedSites : [.. ofFixedSites, FaultKind.Dropout, FaultKind.Newcomer])
        {
            (_, Trial trial, Fault[] faults, _) = AttendanceChecks.Draw(kind, seed, each);
            Promise.Require(IsShown(faults[0], trial), Reason.NotShown, $"{trial}: the result does not show the event.");
        }

        string page = File.ReadAllText($"{ClusterTrial.Run(kind, kind.Draw(Shape.Ordinary, seed)).Rehearsal}/index.html");
        Promise.Require(
            page.Contains("id=\"timeline\"", StringComparison.Ordinal), Reason.NotShown, "The report has no timeline.");
    }

    public static void MatchesCluster(Kind kind, int seed) =>
        Draws.TakeInTurn<Action<Kind, int>>(seed, CompareWithAllSites, CompareWithAbsentSite)(kind, (seed + 1) / 2);

    private static void CompareWithAbsentSite(Kind kind, int seed)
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

        Problem problem = kind.Draw(Shape.Ordinary, seed);
        var absence = new Fault(FaultKind.NeverComes, Problem.SiteNames[^1], Round: 1);
        bool real = GivesModel(() => ClusterTrial.RunWithAbsentSite(kind, problem));
        bool simulated = GivesModel(() => Trial.Run(kind, problem, kind.BriefRounds, absence));
        Promise.Require(real == simulated, Reason.OtherMethod, $"Only the {(real ? "cluster" : "simulator")} gives a model.");
    }

    private static void CompareWithAllSites(Kind kind, int seed)
    {
        var trial = ClusterTrial.Run(kind, kind.Draw(Shape.Ordinary, seed));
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
            FaultKind.Dropout => rounds.Any(round => round.Dropouts.Concat(round.Stragglers).Contains(fault.SiteName)),
            FaultKind.Newcomer =>
                rounds.FirstOrDefault(round => round.Contributors.Contains(fault.SiteName))?.Number >= fault.Round,
            _ => rounds[^1].LeaderEpoch > rounds[0].LeaderEpoch,
        };
    }
}
