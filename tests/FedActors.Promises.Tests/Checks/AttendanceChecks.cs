namespace FedActors.Promises.Tests.Checks;

/// <summary>
/// With changing sites, the run ends unattended, and its model is close to that of the same run without faults.
/// </summary>
internal static class AttendanceChecks
{
    private const int StatedRounds = 20;

    // A site that was present for less of the run cannot expect the model to serve it.
    private const double PresenceMin = 1.0 / 3;

    // The share of the rounds after a death that the run must still have. Fewer sites can converge sooner.
    private const double RemainderMin = 0.25;

    public static Variants SurvivesSeveral { get; } = Variants.Create(
        kind => ListSetups(kind, fault: null),
        (kind, seed, setup) => RequireGood(kind, Draw(kind, seed, setup, Fault.DrawKinds(Draws.Start(seed, "faults")))));

    public static Variants LearnsFromNewcomer { get; } =
        Variants.Create(kind => ListSetups(kind, FaultKind.Newcomer), LearnsFromNewcomerIn);

    /// <summary>This needs a cluster, because simulated sites agree on their columns even if they are absent.</summary>
    public static Variants StartsWithoutSite { get; } = Variants.Create(kind => kind.ClusterMixes, (kind, seed, mix) =>
    {
        Problem problem = kind.Draw(Shape.Ordinary, Draws.ShareSeed(seed, kind.ClusterMixes.Length), mix);
        TableChecks.RequireGood(kind, ClusterTrial.RunWithAbsentSite(kind, problem));
    });

    public static Variants Survives(FaultKind fault) => Variants.Create(
        kind => ListSetups(kind, fault), (kind, seed, setup) => RequireGood(kind, Draw(kind, seed, setup, fault)));

    /// <summary>Returns each shape with and without stated rounds, and for a loop also as a data set.</summary>
    /// <param name="fault">Null for several faults.</param>
    public static Setup[] ListSetups(Kind kind, FaultKind? fault)
    {
        // Most kinds draw only the first shape. Unlike sites take the longest, and matter most if a site comes or goes.
        Shape[] wanted = fault is FaultKind.Straggler or FaultKind.KilledLeader
            ? [Shape.Ordinary, Shape.UnlikeSites, Shape.Interaction]
            : [Shape.UnlikeSites, Shape.Interaction, Shape.FiveClasses];
        Shape[] known = kind.Shapes.Contains(Shape.UnlikeSites) ? [.. kind.Shapes, Shape.FiveClasses] : kind.Shapes;
        Shape[] shapes = [.. wanted.Intersect(known).DefaultIfEmpty(Shape.Ordinary)];
        int?[] lengths = ListLengths(kind, fault);
        Source[] sources = [Source.File, Source.File, Source.Dataset, Source.Dataset];
        Setup Create(int turn)
        {
            var setup = new Setup(shapes[turn % shapes.Length], lengths[turn % lengths.Length], Source.File);
            bool fitsDataset = kind is LoopKind && setup is { Rounds: not null, Shape: Shape.UnlikeSites or Shape.FiveClasses };
            return fitsDataset ? setup with { Source = sources[turn % sources.Length] } : setup;
        }

        return [.. Enumerable.Range(0, wanted.Length * sources.Length).Select(Create)];
    }

    public static Scenario Draw(Kind kind, int seed, Setup setup, params FaultKind[] faults)
    {
        (Problem problem, int? rounds) = (kind.Draw(setup.Shape, seed).SupplyAs(setup.Source), setup.Rounds);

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

        // Under masks, trees gain a late site's class only with that site's permission.
        bool hasLateSite = faults.Any(fault => fault is FaultKind.Newcomer or FaultKind.Visitor);
        var plan = new TrialPlan(problem, rounds, placed) { PermitsNewCategories = hasLateSite && kind.Family == Family.Trees };
        return new Scenario(calm, Trial.Run(kind, plan), plan);
    }

    /// <summary>A permission must give a good model. Without it, the model is as good, or a finding asks for it.</summary>
    private static void LearnsFromNewcomerIn(Kind kind, int seed, Setup setup)
    {
        Scenario scenario = Draw(kind, seed, setup, FaultKind.Newcomer);
        RequireGood(kind, scenario);
        if (!scenario.Plan.PermitsNewCategories)
        {
            return;
        }

        var usual = Trial.Run(kind, scenario.Plan with { PermitsNewCategories = false });
        if (usual.FindNaming(scenario.Plan.Faults[0].SiteName, "new-categories") is { } refusal)
        {
            throw new BrokenPromiseException(Reason.OnlyWarned, $"{usual}: {refusal.Message}");
        }

        RequireGood(kind, scenario with { Faulty = usual });
    }

    /// <summary>For a single fault, a user's slow code begins with the shorter run.</summary>
    private static int?[] ListLengths(Kind kind, FaultKind? fault) => kind switch
    {
        { TakesRounds: false } => [null],
        OwnCodeKind when fault is not null => [StatedRounds, null],
        _ => [null, StatedRounds],
    };

    private static void RequireGood(Kind kind, Scenario scenario)
    {
        (Trial calm, Trial trial, Fault[] faults) = (scenario.Calm, scenario.Faulty, scenario.Plan.Faults);
        string[] exempt = [.. faults.Where(fault => IsMostlyAbsent(fault, scenario)).Select(fault => fault.SiteName)];
        Quality.RequireClose($"{trial}", trial.Problem, trial.Predictions, calm.Predictions, exempt);
        Quality.RequireJoiningPays($"{trial}", trial.Problem, kind.Family, trial.Predictions);
        foreach (Fault death in faults.Where(fault => fault.Kind is FaultKind.Dropout or FaultKind.KilledLeader))
        {
            RequireTrainingAfter(death, scenario);
        }

        foreach (Fault join in faults.Where(fault => fault.Kind == FaultKind.Newcomer && !exempt.Contains(fault.SiteName)))
        {
            bool hasCounted = trial.Result.Rounds.Any(round => round.Contributors.Contains(join.SiteName));
            Promise.Require(hasCounted, Reason.NewcomerIgnored, $"{trial}: {join.SiteName} is in no round.");
        }
    }

    /// <summary>A model can be good halfway through its run, so its loss does not show that training has stopped.</summary>
    private static void RequireTrainingAfter(Fault death, Scenario scenario)
    {
        int found = scenario.Faulty.Result.Rounds.Count - death.Round, expected = scenario.Calm.Result.Rounds.Count - death.Round;
        string figures = $"{scenario.Faulty}: {found} rounds follow the death, and {expected} without faults.";
        TestContext.Current.TestOutputHelper?.WriteLine(figures);
        Promise.Require(found >= (int)(RemainderMin * expected), Reason.TrainingStopped, figures);
    }

    private static bool IsMostlyAbsent(Fault fault, Scenario scenario)
    {
        double progress = (double)fault.Round / scenario.Calm.Result.Rounds.Count;
        return fault.Kind switch
        {
            FaultKind.NeverComes or FaultKind.Visitor => true,
            FaultKind.Dropout => progress < PresenceMin,
            FaultKind.Newcomer when scenario.Plan.Rounds is not null => 1 - progress < PresenceMin,
            FaultKind.Newcomer => fault.Round > scenario.Faulty.Result.Rounds.Count,
            _ => false,
        };
    }

    internal sealed record Scenario(Trial Calm, Trial Faulty, TrialPlan Plan);
}

/// <summary>The run that a fault strikes.</summary>
/// <param name="Rounds">Null to leave them to the run.</param>
internal sealed record Setup(Shape Shape, int? Rounds, Source Source);
