using FedActors.Analyses.Numerics;
using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.StatisticalMethods.Glm;

/// <summary>Summarises a finished fit as coefficients in the columns' original units, statistics and warnings.</summary>
internal sealed class GlmSummary
{
    // The threshold for detecting separation. If the data is separated, a coefficient's variance grows about 1e10-fold during
    // the iterations.
    private const double VarianceGrowthMax = 1e5;

    private readonly GlmOptions _options;
    private readonly Design _design;
    private readonly GlmState _state;
    private readonly SymmetricSystem _system;
    private readonly double _parameters;

    public GlmSummary(GlmOptions options, Design design, GlmState state)
    {
        (_options, _design, _state) = (options, design, state);
        _system = new SymmetricSystem(Fit.Information, Size, 0, state.Dropped);
        _parameters = state.Dropped!.Count(isDropped => !isDropped);
        if (options.Ridge > 0)
        {
            double[] squares = state.Basis!.Squares(design.Frame.HasIntercept ? 1 : 0);
            double trace = _system.Inverse().Select((row, column) => PackedMatrix.Times(squares, row)[column]).Sum();
            _parameters -= options.Ridge * trace;
        }
    }

    private GlmFit Fit => _state.Fit!;

    private int Size => _design.Columns.Count;

    private long Rows => _state.Census!.Rows;

    private bool IsLinear => _options.Family == Family.Gaussian;

    private bool IsRobust => Fit.Meat is not null;

    /// <summary>Null if the errors are plain.</summary>
    private RobustTest? Robust => IsRobust ? new(Rows - Fit.Repeats, _parameters, GlmFit.ComputeFactor(Rows, Fit.Repeats)) : null;

    private bool FitsExactly => IsLinear && Fit.Deviance <= 1e-20 * _state.Null!.Deviance;

    private double ResidualDegreesOfFreedom => Rows - _parameters;

    private double Dispersion => IsLinear ? Fit.Deviance / ResidualDegreesOfFreedom : 1;

    public AnalysisResult ToResult()
    {
        List<TermEstimate> terms = Terms();
        var model = new GlmModel(_design.Coding, _state.Basis!.ToDesign(_state.Coefficients!));
        return new AnalysisResult($"{_options.Family.Title} of {_design.Frame.OutcomeLabel}")
        {
            Formula = _options.Formula.Text,
            Method = Method(),
            Terms = terms,
            Evidence = GatherEvidence(),
            RatioName = _options.Family.RatioName,
            References = _design.References,
            Statistics = Statistics().Where(each => double.IsFinite(each.Value)).ToDictionary(),
            Warnings = Warnings(terms).Concat(Robust?.ListWarnings() ?? []).ToList() is { Count: > 0 } warnings ? warnings : null,
            Model = JsonSerializer.SerializeToElement(model, GlmJson.Default.GlmModel),
        };
    }

    private ModelEvidence GatherEvidence()
    {
        IEnumerable<double> effects = _state.Basis!.ToDesign(_state.Coefficients!)
            .Zip(_state.Squares!, (coefficient, square) => coefficient * coefficient * square);
        return new ModelEvidence
        {
            Fit = FormulaFit.Describe(_design, ScoreFit(), effects),
            ClassCount = _options.Family == Family.Binomial ? 2 : null,
            ReversedSites = _state.Reversed ?? [],
        };
    }

    /// <summary>Akaike's penalty and the adjusted R2 allow for the fit to these rows.</summary>
    private FitScore? ScoreFit()
    {
        // Without an intercept, the null model is not the best constant.
        if (!_design.Frame.HasIntercept || ResidualDegreesOfFreedom < FitScore.RowsMin)
        {
            return null;
        }

        double ofConstant = _state.Null!.Deviance;
        if (_options.Family == Family.Binomial)
        {
            double loss = Fit.Deviance / 2 / Rows;
            return new(FitMeasure.Loss, loss) { Worst = loss + (_parameters / Rows), Constant = ofConstant / 2 / Rows };
        }

        double unexplained = Fit.Deviance / ofConstant;
        return new(FitMeasure.R2, 1 - unexplained) { Worst = 1 - (unexplained * (Rows - 1) / ResidualDegreesOfFreedom) };
    }

    private List<TermEstimate> Terms()
    {
        // Each reported estimate is a linear function of the coefficients in the fitting basis. Transform the unit vectors to
        // find these functions.
        double[][] images = [.. Enumerable.Range(0, Size).Select(column =>
            InOwnUnits([.. Enumerable.Range(0, Size).Select(at => at == column ? 1.0 : 0)]))];
        double[] estimates = InOwnUnits(_state.Coefficients!);
        var start = new SymmetricSystem(_state.StartInformation, Size, 0, _state.Dropped);
        return [.. _design.Columns.Select((column, index) =>
        {
            if (_state.Dropped![index])
            {
                return TermEstimates.Collinear(column);
            }

            double[] function = [.. images.Select(image => image[index])], solved = _system.Solve(function);
            double variance = PackedMatrix.Dot(function, solved);
            if (Diverges(function, variance, start))
            {
                return TermEstimates.Separated(column, estimates[index]);
            }

            double error = Math.Sqrt(Fit.Meat is { } meat ? PackedMatrix.Form(meat, solved) : Dispersion * variance);
            return TestTerm(column, estimates[index], FitsExactly ? double.NaN : error);
        })];
    }

    private TermEstimate TestTerm(DesignColumn column, double estimate, double error)
    {
        bool hasRatio = !IsLinear && column.Factors.Count > 0;
        return Robust?.Apply(column, estimate, error, hasRatio)
            ?? TermEstimates.Wald(column, estimate, error, hasRatio, IsLinear ? ResidualDegreesOfFreedom : null);
    }

    // Whether an estimate diverges: it is still changing, or nearly all of its Fisher information came from the separated rows.
    private bool Diverges(double[] function, double variance, SymmetricSystem start) => Fit.Divergence is { } direction
        && PackedMatrix.Dot(function, start.Solve(function)) is var startVariance
        && (variance > VarianceGrowthMax * startVariance
            || Math.Abs(PackedMatrix.Dot(function, direction)) > 1e-8 * Math.Sqrt(startVariance));

    private double[] InOwnUnits(double[] coefficients)
    {
        double[] own = _state.Basis!.ToDesign(coefficients);
        own[0] -= PackedMatrix.Dot(own, _design.Coding.Centres);
        return own;
    }

    private Dictionary<string, double> Statistics()
    {
        double logLikelihood = IsLinear ? -Rows / 2.0 * (Math.Log(2 * Math.PI * Fit.Deviance / Rows) + 1)
            : _state.SaturatedLogLikelihood - (Fit.Deviance / 2);
        return new()
        {
            ["rows"] = Rows,
            ["clusters"] = IsRobust && Fit.Repeats > 0 ? Rows - Fit.Repeats : double.NaN,
            ["events"] = IsLinear ? double.NaN : _state.Census!.OutcomeSum,
            ["logLikelihood"] = logLikelihood,
            ["deviance"] = Fit.Deviance,
            ["nullDeviance"] = _state.Null!.Deviance,
            ["residualDegreesOfFreedom"] = ResidualDegreesOfFreedom,
            ["aic"] = 2 * (_parameters + (IsLinear ? 1 : 0) - logLikelihood),
            ["dispersion"] = Dispersion,
            ["pearsonDispersion"] = _options.Family == Family.Poisson ? Fit.Pearson / ResidualDegreesOfFreedom : double.NaN,
            ["rSquared"] = IsLinear ? 1 - (Fit.Deviance / _state.Null.Deviance) : double.NaN,
            ["iterations"] = _state.Iterations,
        };
    }

    private string Method() =>
        $"Generalised linear model ({_options.Family.Name} family, {_options.Family.LinkName} link), "
        + "fitted to the complete rows of all sites by maximum likelihood"
        + (_options.Ridge > 0 ? $" with a ridge penalty of {_options.Ridge} on the unstandardised coefficients" : "")
        + $". {DescribeErrors()}.{Robust?.Describe()}";

    private string DescribeErrors() => (IsRobust, Fit.Repeats) switch
    {
        (false, _) => $"Wald intervals (95 %) and p-values are based on {(IsLinear ? "Student's t" : "the normal distribution")}",
        (true, 0) => "Standard errors are robust (HC0)",
        _ => $"Standard errors are robust, for G = {Rows - Fit.Repeats} clusters within sites, with the factor G / (G - 1)",
    };

    private IEnumerable<string> Warnings(List<TermEstimate> terms)
    {
        string NamesOf(string note) => string.Join(", ", terms.Where(term => term.Note == note).Select(term => term.Name));
        if (NamesOf("collinear") is { Length: > 0 } collinear)
        {
            yield return $"Collinearity: no estimate for {collinear}. A term is dropped if it is constant or a linear "
                + "combination of earlier terms.";
        }

        if (Fit.Divergence is { } direction)
        {
            yield return (_options.Family == Family.Binomial && Fit.Deviance < 1e-6
                ? $"Complete separation: the outcome is predicted perfectly, mainly by {Causes(direction)}. No estimate is finite"
                : $"Quasi-complete separation: the outcome of some rows is predicted perfectly by {Causes(direction)}. "
                    + $"There is no finite estimate for {NamesOf("separation")}")
                + ", so standard errors and intervals are not reported. Merge levels, remove the term, or add a penalty with "
                + "the \"ridge\" setting.";
        }

        if (Overdispersion.IsIn(_options.Family, Fit, _state))
        {
            double pearson = Fit.Pearson / ResidualDegreesOfFreedom;
            yield return $"Overdispersion: the counts vary {pearson:#,0.0} times as much as the Poisson model assumes. "
                + (IsRobust ? "The robust standard errors account for this, but the AIC does not."
                    : "The intervals are too narrow; repeat the analysis without robust = false.");
        }

        if (Fit.Repeats > 0 && !IsRobust)
        {
            yield return "Some people have several rows (data.csv.group), but the standard errors treat all rows as "
                + "independent. Repeat the analysis without robust = false.";
        }

        if (FitsExactly)
        {
            yield return "The model fits every row exactly, so it has no standard errors or p-values. Check that no term is "
                + "derived from the outcome.";
        }

        if (_options.Ridge > 0)
        {
            yield return "The ridge penalty shrinks the estimates towards 0, so intervals and p-values are approximate.";
        }
    }

    // Returns the names of the terms that change the linear predictor most along the direction of divergence.
    private string Causes(double[] direction)
    {
        double[] moves = [.. _state.Basis!.ToDesign(direction).Select((move, column) =>
            _design.Columns[column].Factors.Count == 0 ? 0 : Math.Abs(move) * Math.Sqrt(_state.Squares![column]))];
        return string.Join(
            ", ", _design.Columns.Where((_, column) => moves[column] >= moves.Max() / 3).Select(column => column.Name));
    }
}
