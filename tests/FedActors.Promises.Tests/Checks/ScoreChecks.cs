namespace FedActors.Promises.Tests.Checks;

/// <summary>The stated score holds on fresh rows. Test rows are the same for all kinds, and stay test rows.</summary>
internal static class ScoreChecks
{
    // One 95 % interval in twenty misses by chance. Hardly any misses at twice its width.
    private const double Widening = 2;

    // A new row that is held out changes the signature by its share of the test rows.
    private const double NewRowTolerance = 0.02;
    private const double Rounding = 1e-3;

    private enum Change { FurtherVisit, IgnoredColumn, NewPerson, NewImage }

    public static Variants ScoreHolds { get; } = Variants.Create(TableChecks.ListAwkwardTables, ScoreHoldsOn);

    public static Variants TestRowsStay { get; } = Variants.Create<Change>(
        kind => kind is CnnKind ? [Change.NewImage] : [Change.FurtherVisit, Change.IgnoredColumn, Change.NewPerson],
        TestRowsStayAfter);

    public static bool Covers(Score score, double value) =>
        Math.Abs(value - score.Value) <= Widening * Math.Max(score.Upper!.Value - score.Value, score.Value - score.Lower!.Value);

    /// <summary>The user gives these test rows, so the score must be exact.</summary>
    public static void OwnMetricHolds(Kind kind, int seed)
    {
        var trial = Trial.Run(kind, kind.Draw(Shape.UnlikeSites, seed).SupplyAs(Source.Dataset), kind.BriefRounds);
        Problem tested = trial.Problem.ChangeSites("test rows", site => site with { Fresh = site.Fresh[..DatasetLoop.TestRows] });
        double expected = Measure(tested, kind.Predict(trial.Result.Model, tested))["log-loss"];
        double stated = Read(trial, "loss").Value;
        Promise.Require(Math.Abs((stated / expected) - 1) < Rounding, Reason.WrongScore,
            $"{trial}: the loss is {stated:G4}, and not {expected:G4}.");
    }

    public static void TestRowsAreShared(Kind kind, int seed)
    {
        Problem problem = DrawSigned(kind, seed);
        Kind other = kind == Kind.Linear ? Kind.Dense : Kind.Linear;
        RequireSame($"{kind.Name} and {other.Name}", ReadSignature(kind, problem), ReadSignature(other, problem), Rounding);
    }

    /// <summary>A model's test rows stay new to it when rows are added, but another share of test rows includes others.</summary>
    public static void NamesSeenRows(Kind kind, int seed)
    {
        var trial = Trial.Run(kind, kind.Draw(Shape.Ordinary, seed));
        Problem later = trial.Problem.ChangeSites("more rows", site => site with { Rows = [.. site.Rows, .. site.Fresh] });
        bool Warns(params (string, object)[] settings)
        {
            var scoring = new TrialPlan(later) { Settings = [("model.from", trial.ModelFile), ("run.rounds", 0), .. settings] };
            return Trial.Simulate(kind, scoring).Findings.Any(finding => finding.Kind == "seen-rows");
        }

        Promise.Require(Warns(("data.test-share", 0.9)), Reason.NotNamed, $"{trial}: training rows are scored without a word.");
        bool hasSeenAll = Exemption.NoTestRows.Covers(kind);
        Promise.Require(hasSeenAll || !Warns(), Reason.FalseAlarm, $"{trial}: its own test rows count as seen.");
    }

    private static void ScoreHoldsOn(Kind kind, int seed, TableChecks.AwkwardTable table)
    {
        // These are the runs on awkward tables. That of a rare class is on a cluster, so the ordinary table takes its turn.
        // A forecast's score is for all steps of its horizon.
        Shape shape = table.Shape switch
        {
            Shape.RareClass => Shape.Ordinary,
            Shape.RandomWalk => Shape.WholeWalk,
            var other => other,
        };
        var trial = Trial.Run(kind, kind.Draw(shape, seed, shape == Shape.Ordinary ? null : table.Mix));
        Dictionary<string, double> fresh = Measure(trial.Problem, trial.Predictions);
        KeyValuePair<string, Score>[] stated =
            [.. trial.Result.Scores.Where(each => fresh.ContainsKey(each.Key) && each.Value.Lower is not null)];
        Promise.Require(stated is not [], Reason.NoScore, $"{trial}: no score has an interval.");
        foreach ((string name, Score score) in stated)
        {
            Promise.Require(Covers(score, fresh[name]), Reason.WrongScore,
                $"{trial}: {name} is {score}, but {fresh[name]:G4} on fresh rows.");
        }
    }

    private static void TestRowsStayAfter(Kind kind, int seed, Change change)
    {
        if (change == Change.NewImage)
        {
            TestImagesStay(kind, seed);
            return;
        }

        Problem before = DrawSigned(kind, seed);
        if (change == Change.FurtherVisit)
        {
            before = before.Rename("by person") with { HasGroups = true };
        }

        Problem after = change switch
        {
            Change.FurtherVisit => before.ChangeSites($"{change}", AddVisits),
            Change.IgnoredColumn => before.Ignore(nameof(Row.Bill)),
            _ => before.ChangeSites($"{change}", AddPerson),
        };
        double tolerance = change == Change.NewPerson ? NewRowTolerance : Rounding;
        RequireSame($"before and after {change}", ReadSignature(kind, before), ReadSignature(kind, after), tolerance);
    }

    /// <summary>
    /// Images have no number as their label, so their signature is the test loss of a model that no longer learns.
    /// </summary>
    private static void TestImagesStay(Kind kind, int seed)
    {
        var first = Trial.Run(kind, kind.Draw(Shape.UnlikeSites, seed));
        var later = Trial.Run(kind, new TrialPlan(first.Problem.ChangeSites("new images", AddPerson), Rounds: 1)
        {
            Settings = [("model.from", first.ModelFile), ("training.learning-rate", 1e-9)],
        });
        RequireSame(
            "before and after new images", Read(first, "log-loss").Value, Read(later, "log-loss").Value, 5 * NewRowTolerance);
    }

    /// <summary>The labels have so long a tail that two sets of test rows hardly ever have the same spread.</summary>
    private static Problem DrawSigned(Kind kind, int seed) => kind.Draw(Shape.LongTail, seed).ChangeSites(
        $"{kind.Name}'s signed labels",
        site => site.Change(row => row with { Amount = Math.Round(Math.Pow(row.Amount!.Value, 1.5)) }));

    /// <summary>The error of a constant depends only on the test rows, so it identifies them after a single round.</summary>
    private static double ReadSignature(Kind kind, Problem problem) =>
        Read(Trial.Run(kind, problem, kind.TakesRounds ? 1 : null), "rmse").Constant!.Value;

    private static Score Read(Trial trial, string name) =>
        trial.Result.Scores.GetValueOrDefault(name)
            ?? throw new BrokenPromiseException(Reason.NoScore, $"{trial}: there is no {name}.");

    private static void RequireSame(string runs, double first, double second, double tolerance) => Promise.Require(
        Math.Abs((first / second) - 1) <= tolerance, Reason.OtherTestRows,
            $"The test rows of {runs} differ: {first:G6} and {second:G6}.");

    private static SiteRows AddVisits(SiteRows site) =>
        site with { Rows = [.. site.Rows, .. site.Rows.Select(row => row with { Pressure = row.Pressure + 1 })] };

    private static SiteRows AddPerson(SiteRows site) =>
        site with { Rows = [.. site.Rows, site.Fresh[0] with { Amount = site.Rows.Average(row => row.Amount) }] };

    private static Dictionary<string, double> Measure(Problem problem, double[][] predictions)
    {
        (Row[] rows, string[] classes) = (problem.Fresh, problem.Classes);
        double loss = Objective.Create(problem, rows).ComputeLoss(predictions);
        if (classes is [])
        {
            return new() { ["rmse"] = Math.Sqrt(loss) };
        }

        int right = predictions.Where((each, row) => classes[Array.IndexOf(each, each.Max())] == rows[row].Outcome).Count();
        Dictionary<string, double> scores = new() { ["log-loss"] = loss, ["accuracy"] = (double)right / rows.Length };
        if (classes.Length == 2)
        {
            double[] ListRisks(string name) =>
                [.. predictions.Where((_, row) => rows[row].Outcome == name).Select(each => each[1])];
            double[] controls = ListRisks(classes[0]);
            scores["auc"] = ListRisks(classes[1]).Average(risk => controls.Average(other => (1 + Math.Sign(risk - other)) / 2.0));
        }

        return scores;
    }
}
