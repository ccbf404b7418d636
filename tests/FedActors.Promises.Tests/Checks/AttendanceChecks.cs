namespace FedActors.Promises.Tests.Checks;

/// <summary>
/// With changing sites, the run ends unattended, and its model is close to that of the same run without faults.
/// </summary>
internal static class AttendanceChecks
{
    private const int StatedRounds = 20;

    // A site that was present for less of the run cannot expect the model to serve it.
    private const double PresenceMin = 1.0 / 3;

    public static Action<Kind, int> Survives(FaultKind fault) => (kind, seed) => RequireGood(Draw(kind, seed, fault));

    /// <summary>This needs a cluster, because simulated sites agree on their columns even if they are absent.</summary>
    public static void StartsWithoutSite(Kind kind, int seed) =>
        TableChecks.RequireGood(kind, ClusterTrial.RunWithAbsentSite(kind, kind.Draw(Shape.Ordinary, seed)));

    public static void SurvivesSeveral(Kind kind, int seed) =>
        RequireGood(Draw(kind, seed, Fault.DrawKinds(Draws.Start(seed, "faults"))));

    /// <summary>Twelve consecutive seeds give each shape with and without stated rounds, and a loop also as a data set.</summary>
    public static Scenario Draw(Kind kind, int seed, params FaultKind[] faults)
    {
        // Most test runs draw only the first shape. Unlike sites take the longest, and matter most if a site comes or goes.
        Shape[] shapes = faults is [FaultKind.Straggler or FaultKind.KilledLeader]
            ? [Shape.Ordinary, Shape.UnlikeSites, Shape.Interaction]
            : [Shape.UnlikeSites, Shape.Interaction, Shape.FiveClasses];
        Shape[] known = kind.Shapes.Contains(Shape.UnlikeSites) ? [.. kind.Shapes, Shape.FiveClasses] : kind.Shapes;
        Problem problem = kind.Draw(Draws.TakeInTurn(seed, [.. shapes.Intersect(known).DefaultIfEmpty(Shape.Ordinary)]), seed);
        int? rounds = DrawRounds(kind, seed, faults);
        if (kind is LoopKind && rounds is not null && problem.Classes.Length == Patients.ClassCount)
        {
            problem = problem.SupplyAs(Draws.TakeInTurn(seed, Source.File, Source.File, Source.Dataset, Source.Dataset));
        }

        // The default layers would take most of a minute for each of these runs.
        if (kind is CnnKind)
        {
            problem = problem.Rename("narrow layers") with { Layers = ["conv 8 3x3", "dense 32"] };
        }

        var calm = Trial.Run(kind, problem, rounds);
        int length = calm.Result.Rounds.Count;
        Fault[] placed = faults is [var only]
            ? [Fault.PlaceOne(only, length, seed)]
            : Fault.Place(faults, length, Draws.Start(seed, string.Join(' ', faults)));
        return new Scenario(calm, Trial.Run(kind, problem, rounds, placed), placed, rounds is not null);
    }

    /// <summary>For a single fault, a user's slow code begins with the shorter run.</summary>
    private static int? DrawRounds(Kind kind, int seed, FaultKind[] faults) => kind switch
    {
        { TakesRounds: false } => null,
        OwnCodeKind when faults is [_] => Draws.TakeInTurn<int?>(seed, StatedRounds, null),
        _ => Draws.TakeInTurn<int?>(seed, null, StatedRounds),
    };

    private static void RequireGood(Scenario scenario)
    {
        (Trial calm, Trial trial, Fault[] faults, _) = scenario;
        string[] exempt = [.. faults.Where(fault => IsMostlyAbsent(fault, scenario)).Select(fault => fault.SiteName)];
        Quality.RequireClose($"{trial}", trial.Problem, trial.Predictions, calm.Predictions, exempt);
        foreach (Fault join in faults.Where(fault => fault.Kind == FaultKind.Newcomer && !exempt.Contains(fault.SiteName)))
        {
            bool hasCounted = trial.Result.Rounds.Any(round => round.Contributors.Contains(join.SiteName));
            Promise.Require(hasCounted, Reason.NewcomerIgnored, $"{trial}: {join.SiteName} is in no round.");
        }
    }

    private static bool IsMostlyAbsent(Fault fault, Scenario scenario)
    {
        double progress = (double)fault.Round / scenario.Calm.Result.Rounds.Count;
        return fault.Kind switch
        {
            FaultKind.NeverComes or FaultKind.Visitor => true,
            FaultKind.Dropout => progress < PresenceMin,
            FaultKind.Newcomer when scenario.HasStatedRounds => 1 - progress < PresenceMin,
            FaultKind.Newcomer => fault.Round > scenario.Faulty.Result.Rounds.Count,
            _ => false,
        };
    }

    internal sealed record Scenario(Trial Calm, Trial Faulty, Fault[] Faults, bool HasStatedRounds);
}
