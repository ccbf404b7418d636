using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.StatisticalMethods.Cox;

internal enum CoxStep
{
    Census,

    /// <summary>Finds the grid intervals that contain events. Used only with a common baseline.</summary>
    Events,

    /// <summary>
    /// Computes the sums by event time at the trial coefficients, which give the likelihood. Used only with a common baseline.
    /// </summary>
    RiskSums,

    /// <summary>Computes the score vector and the information matrix at the trial coefficients.</summary>
    Derivatives,

    Concordance,

    Finished,

    /// <summary>Sums the cross products of the clusters' score residuals.</summary>
    Robust,
}

/// <summary>
/// The query that the sites receive. Each property except the step is unset until an earlier round has computed it.
/// </summary>
internal sealed record CoxQuery(CoxStep Step)
{
    public Coding? Coding { get; init; }

    public double[] Coefficients { get; init; } = [];

    /// <summary>The number of intervals in the grid.</summary>
    public int Intervals { get; init; }

    public SharedTimes? Times { get; init; }

    /// <summary>The common baseline hazard at the last accepted coefficients.</summary>
    public Hazards? Hazards { get; init; }

    /// <summary>The mean and standard deviation of the linear predictor, evaluated at the last accepted coefficients.</summary>
    public double[] Spread { get; init; } = [];

    /// <summary>
    /// The non-empty risk bins to subdivide in the second round of concordance counts; null in all other rounds.
    /// </summary>
    public int[]? Occupied { get; init; }
}

/// <summary>The event times of all sites.</summary>
/// <param name="Cells">The cell index of each event time: stratum * number of grid intervals + interval.</param>
/// <param name="Centre">The mean of each term and of the offset, over the rows that have an event.</param>
internal sealed record SharedTimes(int[] Cells, RiskSets Sets, double[] Centre);

internal sealed record CoxState(CoxQuery Query)
{
    public Census? Census { get; init; }

    public NewtonFit? Fit { get; init; }

    public Concordance? Concordance { get; init; }

    public string? StrataWarning { get; init; }

    /// <summary>Whether the census has found people with several rows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasRepeats { get; init; }

    public RobustErrors? Robust { get; init; }

    /// <summary>The sites whose events contradict the latest coefficients; null if there are none.</summary>
    public string[]? Reversed { get; init; }

    /// <summary>
    /// Returns the next state, which evaluates the fit's trial coefficients or, if the fit has finished, computes the
    /// concordance.
    /// </summary>
    /// <exception cref="AnalysisException">The fit has used up its iterations, and separation is not the cause.</exception>
    public CoxState With(NewtonFit fit, CoxStep evaluation)
    {
        if (fit is { IsFinished: true, HasConverged: false } && !Enumerable.Range(0, fit.Trial.Length).Any(fit.Diverges))
        {
            throw new AnalysisException($"the fit did not converge in {fit.Evaluations - 1} iterations. Check the terms for "
                + "extreme values, and check that any offset is on the log hazard scale.");
        }

        return this with
        {
            Fit = fit,
            Query = Query with
            {
                Step = fit.IsFinished ? CoxStep.Concordance : evaluation,
                Coefficients = fit.IsFinished ? fit.Best!.Coefficients : fit.Trial,
            },
        };
    }

    public CoxState Finished(Concordance? concordance) =>
        this with { Concordance = concordance, Query = Query with { Step = CoxStep.Finished } };
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(CoxState))]
[JsonSerializable(typeof(CoxModel))]
internal sealed partial class CoxJson : JsonSerializerContext;
