namespace FedActors.Promises.Tests.Checks;

/// <summary>The model is close to a pooled fit of its family, or a finding says why not.</summary>
internal static class TableChecks
{
    // These name a cause. A finding that the model is no better than a constant names none.
    private static readonly string[] Explanations = ["training-problem", "words-left-out"];

    public static void LearnsOrdinaryRows(Kind kind, int seed) => RequireGood(kind, kind.Draw(Shape.Ordinary, seed));

    public static void LearnsAwkwardRows(Kind kind, int seed)
    {
        Shape shape = Draws.TakeInTurn(seed, kind.Shapes[1..]);
        if (shape != Shape.RareClass)
        {
            RequireGood(kind, kind.Draw(shape, seed));
            return;
        }

        // Only a real node withholds a rare class.
        RequireGood(kind, ClusterTrial.Run(kind, kind.Draw(shape, seed)));
    }

    /// <summary>A column that cannot be used must be named, in a refusal or a finding.</summary>
    public static void LearnsFromPrograms(Kind kind, int seed)
    {
        (Source source, string column) = Draws.TakeInTurn(
            seed, (Source.ReaderWithArray, nameof(VectorRow.Readings)), (Source.OneHotView, nameof(Row.Ward)));
        Problem problem = kind.Draw(Shape.Ordinary, 1 + ((seed - 1) / 2));
        Trial trial;
        try
        {
            trial = Trial.Run(kind, problem.SupplyAs(source), kind.BriefRounds);
        }
        catch (Exception error) when (error is InvalidJobException or BrokenPromiseException)
        {
            Promise.Require(error.Message.Contains(column, StringComparison.Ordinal), Reason.NotNamed, error.Message);
            return;
        }

        if (trial.FindNaming(column) is null)
        {
            FederatedModel model = kind.AttachCode(trial.Result.Model);
            double[][] predictions = Kind.ReadAnswers(model, problem, model.PredictAll(SiteSources.Flatten(problem)));
            Quality.RequireClose($"{trial}", problem, predictions, Quality.FitPooled(problem, kind.Family));
        }
    }

    public static void RequireGood(Kind kind, ClusterTrial trial)
    {
        Problem problem = trial.Problem;
        double[][] predictions = kind.Predict(FederatedModel.Load(trial.ModelFile), problem);
        Quality.RequireClose($"{trial}", problem, predictions, Quality.FitPooled(problem, kind.Family));
    }

    private static void RequireGood(Kind kind, Problem problem)
    {
        var trial = Trial.Run(kind, problem);
        bool isExplained = trial.Result.Findings.Any(finding => Explanations.Contains(finding.Kind));
        try
        {
            Quality.RequireClose($"{trial}", problem, trial.Predictions, Quality.FitPooled(problem, kind.Family));
        }
        catch (BrokenPromiseException broken) when (isExplained && broken.Reason == Reason.PoorModel)
        {
            TestContext.Current.TestOutputHelper?.WriteLine("A finding says why the model is poor.");
        }
    }
}
