using FedActors.Analyses.StatisticalMethods.Formulas;
using MathNet.Numerics;

namespace FedActors.Analyses.StatisticalMethods.Glm;

/// <summary>The fit of one row at a given linear predictor.</summary>
/// <param name="Residual">The outcome minus its fitted mean.</param>
/// <param name="Weight">The variance of the outcome at the fitted mean.</param>
internal readonly record struct RowFit(double Residual, double Weight, double Deviance);

/// <summary>A distribution of the outcome, with its canonical link.</summary>
internal abstract record Family(string Name, string Title, string LinkName, string? RatioName, OutcomeKind Outcome)
{
    // The minimum row weight. It keeps the information matrix invertible when fitted means reach their bounds.
    private const double WeightMin = 1e-20;

    public static Family Binomial { get; } = new Logistic();

    public static Family Gaussian { get; } = new Linear();

    public static Family Poisson { get; } = new LogLinear();

    public static IReadOnlyList<Family> All { get; } = [Binomial, Gaussian, Poisson];

    public abstract double Link(double mean);

    public abstract double Mean(double predictor);

    public abstract RowFit Fit(double outcome, double predictor);

    /// <summary>The mean that the iterations start from, as in R.</summary>
    public abstract double StartingMean(double outcome);

    /// <summary>
    /// Adjusts a Newton step for an intercept-only model, so that the iteration converges from any starting point.
    /// </summary>
    public abstract double InterceptStep(double newton);

    /// <summary>
    /// Returns a row's log-likelihood in the saturated model, where the fitted mean equals the outcome. Not used by the
    /// Gaussian family.
    /// </summary>
    public virtual double SaturatedLogLikelihood(double outcome) => 0;

    private sealed record Logistic() : Family("binomial", "Logistic regression", "logit", "odds ratio", OutcomeKind.Binary)
    {
        public override double Link(double mean) => Math.Log(mean / (1 - mean));

        public override double Mean(double predictor) => 1 / (1 + Math.Exp(-predictor));

        public override double StartingMean(double outcome) => (outcome + 0.5) / 2;

        public override double InterceptStep(double newton) => Math.CopySign(Evaluator.Log1P(Math.Abs(newton)), newton);

        public override RowFit Fit(double outcome, double predictor)
        {
            // Work with the smaller of p and 1 - p, because it is represented with full precision.
            double odds = Math.Exp(-Math.Abs(predictor)), larger = 1 / (1 + odds), smaller = odds * larger;
            bool isLikely = (predictor > 0) == (outcome == 1);
            return new(((2 * outcome) - 1) * (isLikely ? smaller : larger), Math.Max(smaller * larger, WeightMin),
                2 * (Evaluator.Log1P(odds) + (isLikely ? 0 : Math.Abs(predictor))));
        }
    }

    private sealed record Linear() : Family("gaussian", "Linear regression", "identity", null, OutcomeKind.Number)
    {
        public override double Link(double mean) => mean;

        public override double Mean(double predictor) => predictor;

        public override double StartingMean(double outcome) => outcome;

        public override double InterceptStep(double newton) => newton;

        public override RowFit Fit(double outcome, double predictor) =>
            new(outcome - predictor, 1, (outcome - predictor) * (outcome - predictor));
    }

    private sealed record LogLinear() : Family("poisson", "Poisson regression", "log", "rate ratio", OutcomeKind.Count)
    {
        // Caps the linear predictor, so that a step that overshoots gives a large deviance instead of an overflow.
        private const double PredictorMax = 80;

        public override double Link(double mean) => Math.Log(mean);

        public override double Mean(double predictor) => Math.Exp(predictor);

        public override double StartingMean(double outcome) => outcome + 0.1;

        public override double InterceptStep(double newton) => Evaluator.Log1P(Math.Max(newton, 1e-12 - 1));

        public override RowFit Fit(double outcome, double predictor)
        {
            double mean = Math.Exp(Math.Min(predictor, PredictorMax)), residual = outcome - mean;
            double logRatio = outcome == 0 ? 0
                : Math.Abs(residual) < mean / 2 ? Evaluator.Log1P(residual / mean)
                : Math.Log(outcome) - Math.Min(predictor, PredictorMax);
            return new(residual, Math.Max(mean, WeightMin), 2 * ((outcome * logRatio) - residual));
        }

        // Stirling's series avoids the cancellation of large terms.
        public override double SaturatedLogLikelihood(double outcome) => outcome == 0 ? 0
            : outcome < 100 ? (outcome * Math.Log(outcome)) - outcome - SpecialFunctions.FactorialLn((int)outcome)
            : (-Math.Log(2 * Math.PI * outcome) / 2) - (1 / (12 * outcome)) + (1 / (360 * outcome * outcome * outcome));
    }
}
