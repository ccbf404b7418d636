using FedActors.Analyses.Numerics;
using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.StatisticalMethods.Glm;

/// <summary>Computes the seed node's next state from one round of sums.</summary>
internal sealed class NewtonRound
{
    private const int IterationsMax = 100;

    // The minimum pivot, as a fraction of a column's sum of squares. If the earlier columns leave less than this unexplained,
    // the normal equations lose too much precision.
    private const double PivotMin = 1e-7;

    // The square of the collinearity tolerance in R's glm.
    private const double CollinearShare = 1e-22;

    // The convergence threshold, which corresponds to a step of about 3e-7 standard errors. That step is still taken, so the
    // final error is much smaller.
    private const double ConvergedDecrement = 1e-13;

    private readonly GlmOptions _options;
    private readonly bool _hasIntercept;
    private readonly GlmState _state;
    private readonly SumReader _total;
    private readonly double[] _information, _score;
    private readonly double _objective;

    public NewtonRound(GlmOptions options, bool hasIntercept, GlmState state, SumReader total)
    {
        (_options, _hasIntercept, _total) = (options, hasIntercept, total);
        NullModel nullModel = state.Null!.HasConverged ? state.Null : Next(state.Null);
        _state = state with { Iterations = state.Iterations + 1, Null = nullModel };
        (_information, _score, _objective) = (total.Values("information"), total.Values("score"), total.Values("deviance")[0]);
        if (options.Ridge > 0)
        {
            double[] penalty = [.. state.Basis!.Squares(hasIntercept ? 1 : 0).Select(square => options.Ridge * square)];
            double[] at = state.Coefficients ?? new double[_score.Length];
            _information = PackedMatrix.Add(_information, 1, penalty);
            _score = PackedMatrix.Add(_score, -1, PackedMatrix.Times(penalty, at));
            _objective += PackedMatrix.Form(penalty, at);
        }
    }

    private int Size => _score.Length;

    private bool IsLinear => _options.Family == Family.Gaussian;

    public GlmState Next() => _state.Iterations > IterationsMax
        ? throw new AnalysisException(
            $"the fit did not converge in {IterationsMax} iterations. Check the terms for extreme values, and check that any "
            + "offset is on the link scale, as in offset(log(time)). Alternatively, add a penalty with the \"ridge\" setting.")
        : _state.Stage == GlmStage.Start ? Start() : Step();

    private NullModel Next(NullModel model)
    {
        double[] sums = _total.Values("null");
        double step = _hasIntercept ? sums[1] / sums[2] : 0, gain = step * sums[1];
        bool hasConverged = gain <= 1e-10 * sums[0] || Math.Abs(step) <= 1e-13 * Math.Max(1, Math.Abs(model.Intercept));
        double deviance = hasConverged ? Math.Max(0, sums[0] - gain) : sums[0];
        return new(model.Intercept + _options.Family.InterceptStep(step), deviance, hasConverged);
    }

    private GlmState Start()
    {
        double[] centres = _state.Census!.Coding.Centres;
        double Diagonal(int column) => _information[SymmetricSystem.At(column, column)];
        double[] squares = _state.Squares ?? [.. Enumerable.Range(0, Size).Select(Diagonal)];
        double[] raw = [.. centres.Select((centre, column) => squares[column] + (centre * centre * squares[0]))];
        bool[] dropped = [.. _state.Dropped!.Select((was, column) => was || Diagonal(column) <= CollinearShare * raw[column])];
        GlmState next = _state with { Squares = squares, Dropped = dropped, Basis = _state.Basis!.Without(dropped) };
        var system = new SymmetricSystem(_information, Size, 10 * PivotMin, dropped);
        return !ReferenceEquals(next.Basis, _state.Basis) ? next
            : !system.IsDropped.SequenceEqual(dropped)
            ? next with { Basis = next.Basis.Improve(_information, system, dropped, [], []) }
            : next with
            {
                Stage = GlmStage.Newton,
                StartInformation = _information,
                Coefficients = system.Solve(_score),
                SaturatedLogLikelihood = _total.Values("saturated")[0],
            };
    }

    private GlmState Step()
    {
        double[] at = _state.Coefficients!;
        var system = new SymmetricSystem(_information, Size, PivotMin, _state.Dropped);
        double[] step = system.Solve(_score);
        var point = new GlmPoint(at, _objective, PackedMatrix.Dot(step, _score));
        bool isRegular = system.IsDropped.SequenceEqual(_state.Dropped!);

        // Skip step halving near the optimum, where the change in the objective is smaller than its rounding error.
        if (!IsLinear && !(isRegular && point.Decrement < 1e-3) && Retreat() is { } retreat)
        {
            return retreat;
        }

        if (!isRegular)
        {
            return InBetterBasis(system);
        }

        // If the data is separated, the linear predictors of some rows keep changing even though the deviance no longer
        // decreases.
        double movement = PackedMatrix.Form(_state.StartInformation!, step);
        bool diverges = !IsLinear && point.Decrement < 1e-10 && movement > 1e-3;
        if ((diverges || HasConverged(point, movement)) && _state.Null!.HasConverged)
        {
            return Conclude(PackedMatrix.Add(at, 1, step), divergence: diverges ? step : null);
        }

        // Limit the step length, because a Newton step can be extremely long if the weights are near 0.
        double movementMax = (100.0 * _state.Census!.Rows) + (4 * PackedMatrix.Form(_state.StartInformation!, at));
        double share = IsLinear || movement <= movementMax ? 1 : Math.Sqrt(movementMax / movement);
        return _state with { Coefficients = PackedMatrix.Add(at, share, step), Previous = point };
    }

    private GlmState Conclude(double[] coefficients, double[]? divergence)
    {
        var fit = new GlmFit(_total.Values("deviance")[0], _total.Values("pearson")[0], _information, divergence)
        {
            Repeats = (long)_total.Values("repeats")[0],
        };
        bool isRobust = _options.Errors.AreRobust(isNeeded: fit.Repeats > 0 || Overdispersion.IsIn(_options.Family, fit, _state));
        return _state with { Stage = isRobust ? GlmStage.Robust : GlmStage.Done, Coefficients = coefficients, Fit = fit };
    }

    private GlmState InBetterBasis(SymmetricSystem system)
    {
        (double[] converted, double[] start) = ([.. _state.Coefficients!], [.. _state.StartInformation!]);
        Basis basis = _state.Basis!.Improve(_information, system, _state.Dropped!, converted, start);
        return MoveTo(converted) with { Basis = basis, StartInformation = start };
    }

    // Jumps to new coefficients without a Newton step. The next round always accepts them.
    private GlmState MoveTo(double[] coefficients) =>
        _state with { Coefficients = coefficients, Previous = new GlmPoint(coefficients, double.MaxValue, double.MaxValue) };

    // The second condition detects a step that has stopped shrinking because it consists only of rounding error.
    private bool HasConverged(GlmPoint point, double movement) =>
        point.Decrement <= ConvergedDecrement * (IsLinear ? _objective / _state.Census!.Rows : 1)
        || ((IsLinear || Math.Max(point.Decrement, movement) < 1e-4) && point.Decrement > _state.Previous?.Decrement / 10);

    // Halves a step that increased the objective. If the starting point is worse than the null model, restarts from the null
    // model.
    private GlmState? Retreat()
    {
        if (_state.Previous is { } previous)
        {
            double[] step = PackedMatrix.Add(_state.Coefficients!, -1, previous.Coefficients);
            return _objective <= previous.Objective * (1 + 1e-9) ? null
                : _state with { Coefficients = PackedMatrix.Add(previous.Coefficients, 0.5, step) };
        }

        return _objective <= _state.Null!.Deviance ? null : MoveTo([_state.Null.Intercept, .. new double[Size - 1]]);
    }
}
