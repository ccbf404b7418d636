namespace FedActors.Analyses.PrivateMethods;

/// <summary>
/// Makes a model right on average, by one Newton step on its intercepts. Each row adds its unclipped error and that error's
/// slope.
/// </summary>
internal sealed class MeanCorrection(StudyColumn label, LabelBalance balance)
{
    private const double ShareMin = 0.005, ShareMax = 0.15;

    // As parts of the rarest side's total: the noise to aim for, and the bias that a trained model is expected to have.
    private const double NoiseWanted = 0.025, BiasExpected = 0.2;

    private readonly int _outputs = label.Levels is { Count: > 2 } classes ? classes.Count : 1;

    // A row with a large error in a probability has a small slope, so that slope costs no sensitivity.
    private readonly (double SlopeWeight, double Norm) _scale = label.Levels?.Count switch
    {
        null => (0.2, 1.02),
        2 => (3.3, 1),
        _ => (2, 1.42),
    };

    /// <param name="signal">The number of people, in deviations of the noise of a count that gets the whole budget.</param>
    public double ChooseShare(double signal) =>
        Math.Clamp(Math.Pow(NoiseWanted * balance.Rarest * signal, -2), ShareMin, ShareMax);

    public SumLayout Layout(double share) => NoisySums.Declare(SumTopic.NoisyChecks, 2 * _outputs, _scale.Norm, share);

    public void Add(double[] margins, double truth, PersonContribution sum)
    {
        if (label.Levels is null)
        {
            bool isFloored = label.IsNonNegative() && margins[0] < 0;
            sum.Add(0, (label.Clamp(truth) - (isFloored ? 0 : margins[0])) / balance.Reach);
            sum.Add(1, isFloored ? 0 : _scale.SlopeWeight);
            return;
        }

        double[] chances = LabelBalance.ToProbabilities(margins);
        for (int output = 0, level = chances.Length - _outputs; output < _outputs; output++, level++)
        {
            sum.Add(2 * output, (level == truth ? 1 : 0) - chances[level]);
            sum.Add((2 * output) + 1, _scale.SlopeWeight * chances[level] * (1 - chances[level]));
        }
    }

    /// <summary>Returns what to add to each margin. The more of it the noise can explain, the smaller it is.</summary>
    public double[] ReadShifts(NoisySums sums) => [.. sums.Values.Chunk(2).Select((pair, output) =>
    {
        double slope = Math.Max(0, pair[1] / _scale.SlopeWeight);
        double Step(double expected) => pair[0] * slope / ((slope * slope) + Math.Pow(sums.Deviation / expected, 2));
        if (label.Levels is null)
        {
            return balance.Reach * Step(BiasExpected * balance.Rarest);
        }

        // Several margins move at once, so the other classes take a part of each step.
        return Math.Clamp(Step(BiasExpected), -1, 1) * (_outputs == 1 ? 1 : 1 - balance.Shares[output]);
    })];
}
