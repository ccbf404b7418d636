namespace FedActors.Promises.Tests.Checks;

/// <summary>The one meaning of "a good model", on fresh rows.</summary>
internal static class Quality
{
    /// <summary>The share of the reference's lead over a constant that a model must reach. A constant reaches none.</summary>
    public const double LeadMin = 0.75;

    // A class is lost if the reference finds most of its rows, and the model finds fewer than half as many.
    private const double RecallShareMin = 0.5;

    private static readonly Memo<double[][]> PooledFits = new();

    public static double[][] FitPooled(Problem problem, Family family) => PooledFits.Get(
        $"{family} on {problem.Pooled.Length} rows of {problem.Name} for a {problem.Target}",
        () => PooledFit.Predict(problem, family));

    /// <param name="subject">Describes the run in a failure.</param>
    /// <param name="exempt">The sites that the model need not serve.</param>
    public static void RequireClose(
        string subject, Problem problem, double[][] model, double[][] reference, params string[] exempt)
    {
        bool[] counts = [.. problem.Sites.SelectMany(site => site.Fresh, (site, _) => !exempt.Contains(site.Name))];
        T[] Keep<T>(T[] all) => [.. all.Where((_, row) => counts[row])];
        Row[] rows = Keep(problem.Fresh);
        foreach ((int index, string name) in problem.Classes.Index())
        {
            double Recall(double[][] predictions) => Keep(predictions).Where((_, row) => rows[row].Outcome == name)
                .Select(each => each[index] == each.Max() ? 1 : 0).DefaultIfEmpty().Average();
            (double found, double expected) = (Recall(model), Recall(reference));
            Promise.Require(expected <= 0.5 || found >= RecallShareMin * expected, Reason.ClassLost,
                $"{subject}: the model finds {found:P0} of the class {name}, and the reference {expected:P0}.");
        }

        double Loss(double[][] predictions) => Objective.Create(problem, rows).ComputeLoss(Keep(predictions));
        (double loss, double best, double constant) = (Loss(model), Loss(reference), Loss(PooledFit.PredictConstant(problem)));
        string figures = $"{subject}: the loss is {loss:G4}, the reference's {best:G4} and a constant's {constant:G4}.";
        TestContext.Current.TestOutputHelper?.WriteLine(figures);
        Promise.Require(loss < constant && constant - loss >= LeadMin * (constant - best), Reason.PoorModel, figures);
    }
}
