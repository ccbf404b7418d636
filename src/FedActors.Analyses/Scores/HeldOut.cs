using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.Scores;

/// <summary>The kind and shape of a model's predictions.</summary>
/// <param name="Classes">The number of classes for <see cref="PredictionKind.Classes"/>; otherwise 0.</param>
internal sealed record PredictionTarget(PredictionKind Kind, int Classes = 0)
{
    /// <summary>The number of values in one prediction.</summary>
    public int Width => Math.Max(1, Classes);
}

/// <summary>A site's predictions for held-out rows, which were not used to fit the model.</summary>
/// <param name="Values"><see cref="PredictionTarget.Width"/> values for each row.</param>
/// <param name="Times">The follow-up times of a survival model; otherwise empty.</param>
/// <param name="Folds">For each row, the fold whose model made the prediction.</param>
internal sealed record HeldOut(PredictionTarget Target, double[] Values, double[] Outcomes, double[] Times, int[] Folds)
{
    // Machine epsilon for float64. R clips probabilities at the same value.
    private const double ProbabilityMin = 2.220446049250313e-16;

    public int Rows => Outcomes.Length;

    public People People { get => field ?? People.OnePerRow(Rows); init; }

    /// <summary>Each row's value in <c>data.time-column</c>; null if the rows were held out at random.</summary>
    public double[]? Order { get; private init; }

    /// <summary>Whether all values are finite and small enough that a sum of their fourth powers cannot overflow.</summary>
    public bool IsUsable => Values.Concat(Outcomes).All(value => Math.Abs(value) < 1e16);

    /// <summary>Whether any rows were excluded because they have no prediction.</summary>
    public bool HasGaps { get; private init; }

    /// <summary>
    /// The minimum number of rows that a non-zero count in an answer must cover, or 1 if secure aggregation hides the site's
    /// contribution.
    /// </summary>
    public int CellMin { get; init; } = 1;

    /// <summary>The number of people in each class, or with an event. Empty for a numeric outcome.</summary>
    public IEnumerable<int> ClassSizes => Target.Kind switch
    {
        PredictionKind.Mean => [],
        PredictionKind.Risk => [(int)People.Count(row => Outcomes[row] != 0)],
        _ => People.CountBy(row => Outcomes[row]).Select(each => each.Value),
    };

    public static HeldOut None(PredictionTarget target) => new(target, [], [], [], []);

    /// <summary>Concatenates the predictions of all folds.</summary>
    public static HeldOut Of(PredictionTarget target, IReadOnlyList<Predicted> folds) => new(
        target, [.. folds.SelectMany(fold => fold.Values)], [.. folds.SelectMany(fold => fold.Outcomes)],
        [.. folds.SelectMany(fold => fold.Times ?? [])],
        [.. folds.SelectMany((fold, at) => Enumerable.Repeat(at, fold.Outcomes.Length))]);

    /// <summary>Whether a row has a prediction. A model predicts NaN for an unseen level, or if the fit has diverged.</summary>
    public bool HasPrediction(int row) => double.IsFinite(Values[row * Target.Width]);

    /// <summary>Adds the people and the times of the site's rows that were predicted.</summary>
    public HeldOut From(ISiteData data, int[] rows) => this with
    {
        People = data.People.Subset(rows), Order = data.Times is { } times ? Array.ConvertAll(rows, row => times[row]) : null,
    };

    public HeldOut Predictable() => Only([.. Enumerable.Range(0, Rows).Where(HasPrediction)]);

    public HeldOut Only(int[] rows) => rows.Length == Rows ? this : new(
        Target, [.. rows.SelectMany(row => new ArraySegment<double>(Values, row * Target.Width, Target.Width))],
        [.. rows.Select(row => Outcomes[row])], Times.Length == 0 ? [] : [.. rows.Select(row => Times[row])],
        [.. rows.Select(row => Folds[row])]) { HasGaps = true, People = People.Subset(rows) };

    public double[] SumByPerson(Func<int, double> valueOf)
    {
        People people = People;
        var totals = new double[people.All];
        for (int row = 0; row < Rows; row++)
        {
            totals[people[row]] += valueOf(row);
        }

        return totals;
    }

    /// <summary>The predicted probability of a class.</summary>
    public double Probability(int row, int label) =>
        Target.Classes > 0 ? Values[(row * Target.Classes) + label] : label == 1 ? Values[row] : 1 - Values[row];

    public double Logit(int row, int label) =>
        Math.Clamp(Probability(row, label), ProbabilityMin, 1 - ProbabilityMin) is var p ? Math.Log(p / (1 - p)) : 0;

    public double LogLoss(int row) => -Math.Log(Math.Max(ProbabilityMin, Probability(row, (int)Outcomes[row])));

    /// <summary>Returns the row's contribution to the Brier score or mean squared error, summed over the classes.</summary>
    public double SquaredError(int row)
    {
        double sum = 0;
        for (int at = 0; at < Target.Width; at++)
        {
            double error =
                Values[(row * Target.Width) + at] - (Target.Classes == 0 ? Outcomes[row] : Outcomes[row] == at ? 1 : 0);
            sum += error * error;
        }

        return sum;
    }

    /// <summary>Returns 1 if the most probable class is the row's true class, otherwise 0.</summary>
    public double Correct(int row)
    {
        int best = 0;
        for (int label = 1; label < Math.Max(2, Target.Classes); label++)
        {
            best = Probability(row, label) > Probability(row, best) ? label : best;
        }

        return best == Outcomes[row] ? 1 : 0;
    }

    /// <summary>
    /// Counts the pairs for the concordance within each fold, because risk scores from different fits are not comparable.
    /// </summary>
    public PairCounts Pairs()
    {
        var all = new PairCounts(new double[Rows], new double[Rows]);
        for (int start = 0, end = 0; start < Rows; start = end)
        {
            end = Folds.AsSpan().LastIndexOf(Folds[start]) + 1;
            var own = PairCounts.Of(Times.AsSpan(start..end), Outcomes.AsSpan(start..end), Values.AsSpan(start..end));
            own.Concordant.CopyTo(all.Concordant, start);
            own.Comparable.CopyTo(all.Comparable, start);
        }

        return all;
    }

    /// <summary>
    /// Replaces each value by the mean of at least <see cref="CellMin"/> neighbouring values, so that every non-empty bin meets
    /// the disclosure threshold.
    /// </summary>
    public double[] Coarsened(double[] values)
    {
        if (CellMin == 1)
        {
            return values;
        }

        int[] order = [.. Enumerable.Range(0, values.Length).OrderBy(row => values[row])];
        var means = new double[values.Length];
        long groups = Math.Max(1, values.Length / CellMin);
        for (long group = 0; group < groups && values.Length > 0; group++)
        {
            int[] rows = order[(int)(group * values.Length / groups)..(int)((group + 1) * values.Length / groups)];
            double mean = rows.Average(row => values[row]);
            Array.ForEach(rows, row => means[row] = mean);
        }

        return means;
    }
}
