using MathNet.Numerics;
using MathNet.Numerics.Distributions;
using MathNet.Numerics.RootFinding;

namespace FedActors.Bench.Privacy;

/// <summary>How often an attacker guessed wrongly whether a person took part. Both bounds hold with 95 % confidence.</summary>
/// <param name="Runs">The number of independent runs with the person, and the number without.</param>
internal sealed record AuditOutcome(int Runs, int FalseAlarms, int Misses)
{
    public const double Delta = 1e-6;

    // Each of the two error rates has half of the 5 %.
    private const double Confidence = 0.975;

    /// <summary>A lower bound on epsilon that assumes nothing of the mechanism (M. Jagielski et al., NeurIPS 2020).</summary>
    public double BoundEpsilon()
    {
        (double alarms, double misses) = (BoundRate(FalseAlarms), BoundRate(Misses));
        return Math.Log(Math.Max(1, Math.Max((1 - Delta - misses) / alarms, (1 - Delta - alarms) / misses)));
    }

    /// <summary>
    /// The smallest epsilon of a Gaussian mechanism that allows so few errors (M. Nasr et al., USENIX Security 2023). A ledger
    /// charges a run as one such mechanism, so a value above the stated epsilon refutes the charge.
    /// </summary>
    public double BoundGaussianEpsilon()
    {
        double shift = -Normal.InvCDF(0, 1, BoundRate(FalseAlarms)) - Normal.InvCDF(0, 1, BoundRate(Misses));
        double Excess(double epsilon) => Normal.CDF(0, 1, (shift / 2) - (epsilon / shift))
            - (Math.Exp(epsilon) * Normal.CDF(0, 1, (-shift / 2) - (epsilon / shift))) - Delta;
        return shift > 0 && Excess(0) > 0 ? Bisection.FindRoot(Excess, 0, 200, accuracy: 1e-9) : 0;
    }

    /// <summary>The upper limit of Clopper and Pearson.</summary>
    private double BoundRate(int errors) => errors == Runs ? 1 : Bisection.FindRoot(
        rate => SpecialFunctions.BetaRegularized(errors + 1, Runs - errors, rate) - Confidence, 0, 1, accuracy: 1e-9);
}
