namespace FedActors.Promises.Tests.Checks;

/// <summary>The model is close to a pooled fit of its family and beats each single site, whatever a finding says.</summary>
internal static class TableChecks
{
    // The other tables have no wards, or are no tables of patients.
    private static readonly Shape[] WithWards =
        [Shape.Interaction, Shape.OnlyCategories, Shape.RareOutcome, Shape.TwoPeaks, Shape.LongTail, Shape.SeveralVisits];

    public static Variants LearnsAwkwardRows { get; } = Variants.Create(ListAwkwardTables, LearnsAwkwardTable);

    public static Variants LearnsFromPrograms { get; } =
        Variants.Create<Source>(_ => [Source.ReaderWithArray, Source.OneHotView], LearnsFromSource);

    public static AwkwardTable[] ListAwkwardTables(Kind kind) =>
    [
        .. kind.Shapes[1..].Select(shape => new AwkwardTable(shape, SiteMix.Alike)),
        .. kind.Shapes.Intersect(WithWards).Select(shape => new AwkwardTable(shape, SiteMix.Specialties)),
    ];

    public static void LearnsOrdinaryRows(Kind kind, int seed) => RequireGood(kind, kind.Draw(Shape.Ordinary, seed));

    public static void LearnsInProgram(Kind kind, int seed) =>
        RequireGood(kind, kind.Draw(Shape.Ordinary, seed).SupplyAs(kind.RunsInProgram ? Source.File : Source.FileInProgram));

    public static void RequireGood(Kind kind, ClusterTrial trial) => Quality.RequireGood(
        $"{trial}", trial.Problem, kind.Family, kind.Predict(FederatedModel.Load(trial.ModelFile), trial.Problem));

    private static void LearnsAwkwardTable(Kind kind, int seed, AwkwardTable table)
    {
        Problem problem = kind.Draw(table.Shape, seed, table.Mix);
        if (table.Shape != Shape.RareClass)
        {
            RequireGood(kind, problem);
            return;
        }

        // A real node must withhold a rare class, and still train.
        RequireGood(kind, ClusterTrial.Run(kind, problem));
    }

    private static void LearnsFromSource(Kind kind, int seed, Source source)
    {
        string column = source == Source.OneHotView ? nameof(Row.Ward) : nameof(VectorRow.Readings);
        Problem problem = kind.Draw(Shape.Ordinary, Draws.ShareSeed(seed, variants: 2));
        var trial = Trial.Run(kind, problem.SupplyAs(source), kind.BriefRounds);
        RunFinding? finding = trial.FindNaming(column);
        Promise.Require(finding is null, Reason.FalseAlarm, $"{trial}: {finding?.Message}");

        FederatedModel model = kind.AttachCode(trial.Result.Model);
        double[][] predictions = Kind.ReadAnswers(model, problem, model.PredictAll(SiteSources.Flatten(problem)));
        Quality.RequireGood($"{trial}", problem, kind.Family, predictions);
    }

    private static void RequireGood(Kind kind, Problem problem)
    {
        var trial = Trial.Run(kind, problem);
        Quality.RequireGood($"{trial}", problem, kind.Family, trial.Predictions);
    }

    internal sealed record AwkwardTable(Shape Shape, SiteMix Mix);
}
