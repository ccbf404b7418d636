namespace FedActors.Promises.Tests.References;

internal enum Family { Linear, Network, Trees, Seasonal }

/// <summary>A model that improves step by step. It learns from the first rows of its table, and predicts all of them.</summary>
internal interface ILearner
{
    /// <param name="gradients">The gradients of the training rows' margins.</param>
    void Step(double[][] gradients);

    double[][] ComputeMargins(Range rows);
}

/// <summary>Predicts a problem's fresh rows from its pooled rows, without any code of FedActors.</summary>
internal static class PooledFit
{
    private const int StepsMax = 300, Patience = 10, HiddenUnits = 16;

    /// <param name="rows">The rows to learn from; null for those of all sites.</param>
    public static double[][] Predict(Problem problem, Family family, Row[]? rows = null)
    {
        if (family == Family.Seasonal)
        {
            return ContinueSeries(problem, (past, next) => RepeatSeason(problem.Forecast!, past, next));
        }

        // A fifth of the people decide when to stop.
        ILookup<bool, Row> sides = (rows ?? problem.Pooled).ToLookup(row => row.Pseudonym.Sum(letter => letter) % 5 == 0);
        Row[] training = [.. sides[false]], validation = [.. sides[true]];
        double[][] table = [.. training.Concat(validation).Concat(problem.Fresh).Select(new Features(problem).Encode)];
        (Objective fitted, Objective watched) = (Objective.Create(problem, training), Objective.Create(problem, validation));
        ILearner learner = family switch
        {
            Family.Trees => new BoostedTrees(table, fitted.Outputs),
            Family.Network => new Perceptron(table, [HiddenUnits, fitted.Outputs]),
            _ => new Perceptron(table, [fitted.Outputs]),
        };

        int firstFresh = training.Length + validation.Length;
        (double Loss, int Step, double[][] Margins) best = (double.MaxValue, 0, []);
        for (int step = 0; step < Math.Min(StepsMax, best.Step + Patience); step++)
        {
            learner.Step(fitted.ComputeGradients(learner.ComputeMargins(..training.Length)));
            double loss = watched.ComputeLoss(Array.ConvertAll(learner.ComputeMargins(training.Length..firstFresh), fitted.Link));
            if (loss < 0.999 * best.Loss)
            {
                best = (loss, step, learner.ComputeMargins(firstFresh..));
            }
        }

        return Array.ConvertAll(best.Margins, fitted.Link);
    }

    /// <summary>Each series has a constant of its own.</summary>
    public static double[][] PredictConstant(Problem problem)
    {
        if (problem.Forecast is not null)
        {
            return ContinueSeries(problem, (past, _) => past.Average(row => row.Amount!.Value));
        }

        var objective = Objective.Create(problem, []);
        return [.. Enumerable.Repeat(objective.Link(new double[objective.Outputs]), problem.Fresh.Length)];
    }

    private static double[][] ContinueSeries(Problem problem, Func<IEnumerable<Row>, Row, double> predict)
    {
        ILookup<string, Row> past = problem.Sites.SelectMany(site => site.History).ToLookup(row => row.Shop);
        return [.. problem.Fresh.Select(row => new[] { predict(past[row.Shop], row) })];
    }

    /// <summary>Repeats the last value at this place of the season. A day that never occurs has no sales.</summary>
    private static double RepeatSeason(Forecast forecast, IEnumerable<Row> past, Row next) =>
        past.LastOrDefault(row => forecast.FindPhase?.Invoke(row.Day) == forecast.FindPhase?.Invoke(next.Day))?.Amount ?? 0;
}
