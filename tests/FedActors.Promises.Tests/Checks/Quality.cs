namespace FedActors.Promises.Tests.Checks;

/// <summary>The one meaning of "a good model", on fresh rows.</summary>
internal static class Quality
{
    /// <summary>The share of the reference's lead over a constant that a model must reach. A constant reaches none.</summary>
    public const double LeadMin = 0.75;

    // The share of the pooled fit's lead over the best single site that a model must reach.
    private const double JoiningShareMin = 0.5;

    // A class is lost if the reference finds most of its rows, and the model finds fewer than half as many.
    private const double RecallShareMin = 0.5;

    private static readonly Memo<double[][]> PooledFits = new();

    public static double[][] FitPooled(Problem problem, Family family) => PooledFits.Get(
        $"{family} on {problem.Pooled.Length} rows of {problem.Name} for a {problem.Target}",
        () => PooledFit.Predict(problem, family));

    public static double[][] FitAlone(Problem problem, Family family, SiteRows site) => PooledFits.Get(
        $"{family} at {site.Name}, one of {problem.Pooled.Length} rows of {problem.Name} for a {problem.Target}",
        () => PooledFit.Predict(problem, family, site.Rows));

    /// <param name="subject">Describes the run in a failure.</param>
    public static void RequireGood(string subject, Problem problem, Family family, double[][] model)
    {
        RequireClose(subject, problem, model, FitPooled(problem, family));
        RequireJoiningPays(subject, problem, family, model);
    }

    /// <summary>
    /// At sites with specialties, the model must clearly beat the fit of each single site. Alike sites leave it no such lead,
    /// and a site that lacks classes is worse than a constant.
    /// </summary>
    /// <param name="subject">Describes the run in a failure.</param>
    public static void RequireJoiningPays(string subject, Problem problem, Family family, double[][] model)
    {
        if (!problem.HasSpecialties)
        {
            return;
        }

        var objective = Objective.Create(problem, problem.Fresh);
        (double loss, double pooled) = (objective.ComputeLoss(model), objective.ComputeLoss(FitPooled(problem, family)));
        double alone = problem.Sites.Min(site => objective.ComputeLoss(FitAlone(problem, family, site)));
        string figures = $"{subject}: the loss is {loss:G4}, the pooled fit's {pooled:G4} and the best single site's {alone:G4}.";
        TestContext.Current.TestOutputHelper?.WriteLine(figures);
        Promise.Require(loss < alone && alone - loss >= JoiningShareMin * (alone - pooled), Reason.JoiningDoesNotPay, figures);
    }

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
