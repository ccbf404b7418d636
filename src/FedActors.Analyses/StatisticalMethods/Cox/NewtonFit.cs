using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.StatisticalMethods.Cox;

/// <summary>Maximises the partial likelihood by Newton's method with step halving, starting with all coefficients at 0.</summary>
/// <param name="Trial">The coefficients to evaluate next.</param>
/// <param name="Null">The null model's point, at which all coefficients are 0; null until it has been evaluated.</param>
/// <param name="Best">The most recent point that did not decrease the likelihood.</param>
internal sealed record NewtonFit(
    double[] Trial, NewtonPoint? Null = null, NewtonPoint? Best = null, int Evaluations = 0, bool HasConverged = false)
{
    private const int EvaluationsMax = 60;

    // Convergence thresholds for the Newton decrement, which is the squared distance to the maximum in standard errors.
    private const double DecrementAtMaximum = 1e-15, DecrementOnPlateau = 1e-8;

    [JsonIgnore]
    public bool IsFinished => HasConverged || Evaluations >= EvaluationsMax;

    /// <summary>Whether the trial log-likelihood is no worse than the best so far, apart from rounding. False for NaN.</summary>
    public bool Accepts(double logLikelihood) =>
        double.IsFinite(logLikelihood)
            && (Best is null || logLikelihood >= Best.LogLikelihood - (1e-11 * (1 + Math.Abs(Best.LogLikelihood))));

    public NewtonFit Halve() => Best is null
        ? throw new AnalysisException("the offset() term is so large that its exponential overflows. Specify the offset on the "
            + "log hazard scale.") { Setting = "formula" }
        : this with { Trial = [.. Trial.Zip(Best.Coefficients, (far, near) => (far + near) / 2)], Evaluations = Evaluations + 1 };

    /// <param name="constant">
    /// For each term, whether it is constant, in which case its entry in the information matrix is only rounding error. May be
    /// empty.
    /// </param>
    public NewtonFit Advance(double logLikelihood, double[] score, double[] information, bool[] constant)
    {
        var system = Null is null ? new SymmetricSystem(information, score.Length, dropped: constant)
            : new SymmetricSystem(information, score.Length, tolerance: 1e-14, Null.IsSingular);
        double[] step = system.Solve(score);
        double[] errors = [.. system.Inverse().Select((row, term) => Math.Sqrt(row[term]))];
        double decrement = PackedMatrix.Dot(step, score), wald = PackedMatrix.Form(information, Trial);
        var point = new NewtonPoint(Trial, logLikelihood, step, decrement, wald, errors, [.. system.IsDropped]);

        // Near a maximum, the Newton decrement converges quadratically. If the likelihood is monotone (has no finite maximum),
        // each step shrinks the decrement only by a factor of e.
        bool isOnPlateau = decrement < DecrementOnPlateau && decrement > 0.05 * Best?.Decrement;
        bool hasConverged = decrement < DecrementAtMaximum || isOnPlateau;
        return new NewtonFit(PackedMatrix.Add(Trial, 1, step), Null ?? point, point, Evaluations + 1, hasConverged);
    }

    /// <summary>
    /// Whether a coefficient keeps changing while the likelihood is flat, or the coefficient's information has dropped to zero.
    /// </summary>
    public bool Diverges(int term) => !Null!.IsSingular[term]
        && (Best!.IsSingular[term] || Math.Abs(Best.Step[term]) > 1e-3 * Null.Errors[term]
            || Best.Errors[term] > 1e4 * Null.Errors[term]);
}

/// <param name="Decrement">
/// The Newton decrement: the dot product of the score and the step. If all coefficients are 0, this is the score test
/// statistic.
/// </param>
/// <param name="IsSingular">Whether each term is collinear with earlier terms.</param>
internal sealed record NewtonPoint(
    double[] Coefficients, double LogLikelihood, double[] Step, double Decrement, double Wald, double[] Errors,
    bool[] IsSingular);
