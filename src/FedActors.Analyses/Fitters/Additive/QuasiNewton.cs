using static FedActors.Core.Vectors.LimitedMemoryBfgs;

namespace FedActors.Analyses.Fitters.Additive;

/// <summary>
/// Minimises a penalised convex loss with preconditioned L-BFGS. Each evaluation is one round. No sum is vectorised, so the
/// result is the same on every processor.
/// </summary>
/// <param name="solve">Divides a gradient by the approximate curvature.</param>
internal sealed class QuasiNewton(Penalty penalty, double strength, Func<double[], double[]> solve)
{
    private const int StepsKept = 6;

    // A fit has converged when its next step promises less than this share of the objective.
    private const double Tolerance = 1e-4;

    public int RoundsMax { get; init; } = 30;

    /// <summary>Continues a fit that has converged under another penalty.</summary>
    public Descent Restart(Descent fit) => Propose(fit with { Rounds = 0 }, lastGain: double.PositiveInfinity);

    /// <summary>Continues a fit whose best point has been evaluated again. A trial that still descends is kept.</summary>
    public Descent Resume(Descent fit)
    {
        if (fit.Trial is null)
        {
            return Propose(fit, lastGain: 0);
        }

        bool descends = Dot(Widen(Subtract(fit.Trial, fit.Best!.Weights)), GradientAt(fit.Best)) < 0;
        return descends ? fit : Propose(fit, lastGain: double.PositiveInfinity);
    }

    public Descent Update(Descent fit, LossPoint trial)
    {
        fit = fit with { Rounds = fit.Rounds + 1 };
        if (fit.Best is not { } best)
        {
            return Propose(fit with { Best = trial }, lastGain: double.PositiveInfinity);
        }

        var step = new DescentStep(Subtract(trial.Weights, best.Weights), Subtract(trial.Gradient, best.Gradient));
        double gain = Objective(best) - Objective(trial);
        if (gain > 0)
        {
            return Propose(fit with { Best = trial, Steps = [.. (fit.Steps ?? []).TakeLast(StepsKept - 1), step] }, gain);
        }

        // The step was too long. Go to the minimum of the parabola through both losses.
        double slope = Dot(Widen(step.Weights), GradientAt(best));
        double share = Math.Clamp(slope / (2 * (gain + slope)), 0.05, 0.5);
        bool isDone = fit.Rounds >= RoundsMax || !(-slope * share > Tolerance * Objective(best) / 10);
        return fit with { Trial =
            isDone ? null : [.. best.Weights.Zip(step.Weights, (from, by) => (float)(from + (share * by)))] };
    }

    private Descent Propose(Descent fit, double lastGain)
    {
        LossPoint best = fit.Best!;
        double[] gradient = GradientAt(best), direction = FindDirection(fit.Steps ?? [], gradient);
        double promised = Dot(gradient, direction) / 2, enough = Tolerance * Objective(best);
        bool isDone = fit.Rounds >= RoundsMax || !(promised > 0) || (promised < enough && lastGain < 10 * enough);
        return fit with { Trial = isDone ? null : [.. best.Weights.Zip(direction, (from, by) => (float)(from - by))] };
    }

    private double[] FindDirection(IReadOnlyList<DescentStep> steps, double[] gradient) =>
        Solve(gradient, steps.Reverse().Select(step => (Widen(step.Weights), AddPenalty(step.Gradient, step.Weights))), solve)
        ?? solve(gradient);

    private double Objective(LossPoint at) => at.Loss + (Dot(Widen(at.Weights), penalty.Multiply(at.Weights, strength)) / 2);

    private double[] GradientAt(LossPoint at) => AddPenalty(at.Gradient, at.Weights);

    private double[] AddPenalty(float[] gradient, float[] weights)
    {
        double[] sum = penalty.Multiply(weights, strength);
        for (int at = 0; at < sum.Length; at++)
        {
            sum[at] += gradient[at];
        }

        return sum;
    }

    private static float[] Subtract(float[] left, float[] right)
    {
        var difference = new float[left.Length];
        System.Numerics.Tensors.TensorPrimitives.Subtract(left, right, difference);
        return difference;
    }
}
