using FedActors.Analyses.Numerics;
using FedActors.Analyses.SavedModels.FormulaModels;
using FedActors.Analyses.StatisticalMethods.Formulas;
using FedActors.Analyses.StatisticalMethods.Glm;

namespace FedActors.Analyses.PrivateMethods;

/// <param name="Step">0 for the means and deviations of the design columns, and then the number of the Newton step.</param>
/// <param name="Coefficients">The coefficients of the standardised columns.</param>
internal sealed record RegressionQuery(int Step, double[] Centres, double[] Scales, double[] Coefficients)
{
    /// <summary>The part of the budget for a last query that counts the clamped outcomes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public double Reserved { get; init; }
}

/// <param name="Last">The totals of the last step; null until then.</param>
internal sealed record RegressionState(RegressionQuery Query, double Rows, double OutcomeVariance, NoisySums? Last)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public NoisySums? Clamped { get; init; }
}

/// <summary>
/// Linear and logistic regression by a fixed number of noisy Newton steps. Rows with extreme covariates get smaller weights,
/// which bounds the sensitivity. Unlike clipped residuals, such weights do not bias a correct model.
/// </summary>
/// <remarks>M. Avella-Medina, C. Bradshaw, P. Loh, "Differentially private inference via noisy optimization", 2023.</remarks>
internal sealed class NoisyRegression : NoisyComputation<RegressionState, RegressionQuery>
{
    private const int TermsMax = 50, LogisticSteps = 6;
    private const double MomentsShare = 0.1, ApproachShare = 0.4, SquaresWeight = 0.3;

    // Near separation, information below this multiple of its noise counts as hidden.
    private const double SignalMin = 3;

    private readonly Design _design;
    private readonly Study _study;
    private readonly StudyColumn[] _terms;
    private readonly int[] _places;
    private readonly double[]? _events;
    private readonly int _size, _outcome;
    private readonly double _radius;

    public NoisyRegression(AnalysisSettings settings, Study study)
    {
        var options = GlmOptions.Read(settings);
        ModelFrame frame = options.FrameIn(_study = study);
        Refuse(options.Family != Family.Binomial && options.Family != Family.Gaussian, $"family = {options.Family.Name}");
        Refuse(options.Errors == StandardErrors.Robust, "robust or cluster()");
        Refuse(options.Ridge > 0, "ridge");
        Refuse(frame.Offsets.Count > 0 || !frame.HasIntercept, frame.HasIntercept ? "offset()" : "the removal of the intercept");
        (_places, _outcome) = ([.. frame.Variables.Select(study.PlaceOf)], study.PlaceOf(frame.Response.Variable));
        int[][] levels = [.. frame.Variables.Select(variable =>
            Enumerable.Range(0, variable.Levels?.Count ?? 0).OrderBy(level => level != variable.Reference).ToArray())];
        _size = Design.ColumnsOf(frame, levels).Count;
        _design = _size <= TermsMax ? new(frame, new(levels, new double[_size]))
            : throw new AnalysisException($"a private model can have {TermsMax} coefficients, found {_size}. Use fewer terms.");
        (_events, _radius) = (options.Family == Family.Binomial ? frame.Response.Events() : null, Math.Sqrt(2.0 * (_size + 1)));
        _terms = [.. _design.Columns.Select(column => new StudyColumn(column.Name) { Bounds = BoundsOf(column) })];
    }

    private bool IsLogistic => _events is not null;

    private int Steps => IsLogistic ? LogisticSteps : 1;

    // A logistic row with a large residual has little information, so both parts fit into a norm of 1.
    private double MatrixWeight => (IsLogistic ? 3.3 : 0.6) / (_radius * _radius);

    public override RegressionState Start() => new(new(0, [], [], []), 0, 0, null);

    public override RegressionQuery? Ask(RegressionState state) => state switch
    {
        { Last: null } => state.Query,
        { Query.Reserved: > 0, Clamped: null } => state.Query with { Step = Steps + 1 },
        _ => null,
    };

    public override SumLayout Layout(RegressionQuery query)
    {
        int length = _size + SymmetricSystem.PackedLength(_size) + 1;
        return query.Step switch
        {
            0 => Vector(2 * (_size + 1), Math.Sqrt(2 * (_size + 1)), MomentsShare),
            _ when query.Step > Steps && query.Reserved > 0 => ClampedLabels.Layout(query.Reserved),
            _ when !IsLogistic => Vector(length, 1.21, 1 - MomentsShare - query.Reserved),
            _ => Vector(length, 1, query.Step < Steps ? ApproachShare / (Steps - 1) : 1 - MomentsShare - ApproachShare),
        };
    }

    /// <summary>Returns the design columns and the outcome, each from -1 to 1, and then the unclamped outcome.</summary>
    public override double[] Encode(double[] row)
    {
        var encoded = new double[_size + 2];
        for (int i = 0; i < _size; i++)
        {
            double product = 1;
            foreach ((int variable, int? level, _) in _design.Columns[i].Factors)
            {
                double value = row[_places[variable]];
                product *= level is null ? _study.Columns[_places[variable]].Clamp(value) : value == level ? 1 : 0;
            }

            encoded[i] = _terms[i].Scale(product);
        }

        encoded[_size] = _events?[(int)row[_outcome]] ?? _study.Columns[_outcome].Scale(row[_outcome]);
        encoded[^1] = row[_outcome];
        return encoded;
    }

    public override AnalysisResult Finish(RegressionState state)
    {
        (NoisyNewtonStep step, StudyColumn outcome) = (StepOf(state.Last!), _study.Columns[_outcome]);
        double[] fitted = [.. state.Query.Coefficients.Zip(step.Change, (a, b) => a + b)];
        double unit = IsLogistic ? 1 : outcome.Radius();
        double dispersion = IsLogistic ? 1 : Math.Max(0, (state.Last!.Values[^1] / SquaresWeight) - step.Decrement) / state.Rows;
        bool hasConverged = !IsLogistic || HasConverged(step, fitted);
        TermEstimate[] terms = [.. _design.Columns.Select((column, i) =>
        {
            double[] weights = Unscaling(i, state.Query);
            double estimate = (unit * weights.Zip(fitted, (a, b) => a * b).Sum())
                + (i == 0 && !IsLogistic ? outcome.Middle() : 0);
            double error = hasConverged ? unit * step.Error(weights, dispersion) : double.NaN;
            return TermEstimates.Wald(column, estimate, error, IsLogistic) with
            {
                Note = !hasConverged ? "not converged" : double.IsNaN(error) ? "too much noise" : null,
            };
        })];
        var statistics = new Dictionary<string, double> { ["rows"] = Whole(state.Rows) };
        if (!IsLogistic)
        {
            statistics["nullDeviance"] = state.Rows * state.OutcomeVariance * unit * unit;
        }

        bool isNoisy = double.IsNaN(step.Error(fitted, dispersion, SignalMin));
        return new($"{(IsLogistic ? "Logistic" : "Linear")} regression of {_design.Frame.OutcomeLabel}")
        {
            Formula = _design.Frame.Formula.Text, Terms = terms, RatioName = IsLogistic ? "odds ratio" : null,
            References = _design.References, Statistics = statistics,
            Method = "The model was fitted to noisy sums, with numbers clamped to their declared bounds and smaller weights for "
                + "rows with extreme covariates. Wald intervals and tests include the noise, but no bias from clamping or "
                + "from a wrong model.",
            Warnings = terms.All(term => term.Note is null) ? null : [Advise(hasConverged, isNoisy)],
            Evidence = new ModelEvidence { OnData = FindClamping(state, fitted[0]) },
            Model = JsonSerializer.SerializeToElement(
                new(_design.Coding, [.. terms.Select(term => term.Estimate!.Value)]), ResultJson.Default.FittedCoefficients),
        };
    }

    public override IEnumerable<(string Figure, double Margin)> Errors(double people, Func<SumLayout, double> deviationOf) =>
        [((IsLogistic ? "a log odds ratio, if a fifth have the event," : "a coefficient") + " per SD of an uncorrelated term",
            Z * deviationOf(Layout(new(Steps, [], [], []))) * _radius / people
            * (IsLogistic ? 1 / 0.16 : _study.Columns[_outcome].Radius()))];

    protected override RowAnswer Answer(RegressionQuery query)
    {
        if (query.Step > Steps)
        {
            return (row, sum) => ClampedLabels.Add(_study.Columns[_outcome], row[^1], sum);
        }

        (double[] x, double matrixWeight, double root) = (new double[_size], MatrixWeight, Math.Sqrt(2));
        return query.Step == 0 ? AddMoments : (row, sum) =>
        {
            (double squares, double predictor) = (0, 0);
            for (int i = 0; i < x.Length; i++)
            {
                x[i] = (row[i] - query.Centres[i]) / query.Scales[i];
                (squares, predictor) = (squares + (x[i] * x[i]), predictor + (x[i] * query.Coefficients[i]));
            }

            double weight = Math.Min(1, _radius * _radius / squares), mean = IsLogistic ? 1 / (1 + Math.Exp(-predictor)) : 0;
            (double curvature, int at) = (matrixWeight * weight * (IsLogistic ? mean * (1 - mean) : 1), x.Length);
            for (int i = 0; i < x.Length; i++)
            {
                sum.Add(i, weight * (row[_size] - mean) * x[i] / _radius);
                for (int j = 0; j <= i; j++)
                {
                    sum.Add(at++, curvature * x[i] * x[j] * (i == j ? 1 : root));
                }
            }

            sum.Add(at, IsLogistic ? 0 : SquaresWeight * weight * row[_size] * row[_size]);
        };
    }

    protected override RegressionState Update(RegressionState state, NoisySums sums)
    {
        if (state.Last is not null)
        {
            return state with { Clamped = sums };
        }

        RegressionQuery query = state.Query;
        if (query.Step == 0 || query.Step == Steps)
        {
            return query.Step == 0 ? Standardise(sums) : state with { Last = sums };
        }

        // A long step could overshoot into a region without information.
        double[] change = StepOf(sums).Change;
        double damping = Math.Min(1, (1.5 + (NormOf(query.Coefficients) / 2)) / NormOf(change));
        double[] next = [.. query.Coefficients.Zip(change, (a, b) => a + (damping * b))];
        return state with { Query = query with { Step = query.Step + 1, Coefficients = next } };
    }

    private static string Advise(bool hasConverged, bool isNoisy)
    {
        if (hasConverged)
        {
            return "The noise hides some terms, so their estimates are unreliable and have no interval. Remove rare levels and "
                + $"correlated terms, narrow the bounds, or raise epsilon. {CheckAdvice}";
        }

        return "The fit has not converged in its fixed number of steps, so it has no intervals. Remove terms that almost "
            + $"determine the outcome{(isNoisy ? ", or raise epsilon" : "")}.";
    }

    private static double NormOf(double[] values) => Math.Sqrt(values.Sum(value => value * value));

    /// <summary>
    /// With strong effects, the coefficients grow in every step. What remains is about the square of the last relative growth,
    /// and must be small beside the standard error. Near separation, noise in the information can also stall the growth.
    /// </summary>
    private static bool HasConverged(NoisyNewtonStep step, double[] fitted)
    {
        double norm = NormOf(fitted), growth = fitted.Zip(step.Change, (a, b) => a * b).Sum() / norm;
        return norm < 2 || growth * growth < step.Error(fitted, dispersion: 1, Math.Clamp(norm / 2, 1.25, SignalMin)) / 2;
    }

    private static void AddMoments(double[] row, PersonContribution sum)
    {
        for (int i = 0; i < row.Length - 1; i++)
        {
            sum.Add(2 * i, row[i]);
            sum.Add((2 * i) + 1, (2 * row[i] * row[i]) - 1);
        }
    }

    private RegressionState Standardise(NoisySums sums)
    {
        double rows = Math.Max((sums.Values[0] + sums.Values[1]) / 2, Math.Max(1, sums.Deviation)), doubt = sums.Deviation / rows;
        double[][] pairs = [.. sums.Values.Chunk(2).Skip(1)];
        double[] means = [.. pairs.Select(pair => Math.Clamp(pair[0] / rows, -1, 1))];
        double[] variances =
            [.. pairs.Zip(means, (pair, mean) => Math.Clamp((((pair[1] / rows) + 1) / 2) - (mean * mean), doubt, 1))];
        double least = Math.Min(0.5, doubt), events = Math.Clamp(means[^1], least, 1 - least);
        double[] start = [IsLogistic ? Math.Log(events / (1 - events)) : 0, .. new double[_size - 1]];
        double signal = MeasureSignal(rows, sums);
        var query = new RegressionQuery(1, [0, .. means[..^1]], [1, .. variances[..^1].Select(Math.Sqrt)], start)
        {
            Reserved = IsLogistic || _study.Recipe == PrivateRecipe.First ? 0 : ClampedLabels.ChooseShare(signal),
        };
        return new(query, rows, variances[^1], null);
    }

    /// <param name="intercept">That of the centred terms, which is the scaled outcome's mean.</param>
    private Finding[] FindClamping(RegressionState state, double intercept)
    {
        if (state.Clamped is not { } counts)
        {
            return [];
        }

        StudyColumn outcome = _study.Columns[_outcome];
        var balance = new LabelBalance(outcome, [outcome.Middle() + (outcome.Radius() * intercept)]);
        return new ClampedLabels(outcome, balance, counts, state.Rows).Find();
    }

    private NoisyNewtonStep StepOf(NoisySums sums) => new(
        [.. sums.Values.Take(_size).Select(value => value * _radius)], sums.Deviation * _radius,
        (i, j) => sums.Values[_size + SymmetricSystem.At(i, j)] / MatrixWeight / Math.Sqrt(i == j ? 1 : 2),
        sums.Deviation / MatrixWeight);

    /// <summary>Returns the combination of standardised coefficients that is one coefficient in the table's units.</summary>
    private double[] Unscaling(int term, RegressionQuery query) => [.. _terms.Select((column, i) =>
        (i == term ? 1 : term == 0 ? -(column.Middle() + (column.Radius() * query.Centres[i])) : 0)
        / (column.Radius() * query.Scales[i]))];

    private double[] BoundsOf(DesignColumn column) => column.Factors is [] ? [-1, 1] : column.Factors
        .Select(factor => _study.Columns[_places[factor.Variable]].Bounds ?? [0, 1])
        .Aggregate((double[])[1], (before, bounds) =>
            [before.Min(a => bounds.Min(b => a * b)), before.Max(a => bounds.Max(b => a * b))]);
}
