using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Metrics;
using FedActors.Core.Payloads;

namespace FedActors.Core.Tests.Strategies;

/// <summary>Gradient descent in float64 on F(w) = 1/2 w' H w - b' w, with every feature that a strategy may require.</summary>
internal sealed class QuadraticCentre(double[][] h, double[] b, int steps, long examples = 1, double loss = 0) : ITrainer
{
    /// <summary>F(w) = 1/2 sum a (w - b)^2.</summary>
    public static QuadraticCentre Of(double[] a, double[] b, int steps, long examples = 1) => new(
        [.. a.Select((value, row) => a.Select((_, column) => row == column ? value : 0.0).ToArray())], [.. a.Zip(b, (x, y) => x * y)], steps, examples);

    public long Examples => examples;

    public double[] Gradient(double[] w) => [.. h.Select((row, i) => row.Zip(w, (x, y) => x * y).Sum() - b[i])];

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        LocalTraining local = task.Local;
        LocalObjective? term = task.Objective;
        double[] start = [.. model.ToArray().Select(value => (double)value)], w = [.. start], velocity = new double[w.Length];
        if (local.GradientOnly)
        {
            Array.ConvertAll(Gradient(start), value => (float)value).CopyTo(update);
            return new TrainingOutcome.Trained(examples, 0, 0, null);
        }

        int count = local.StepsMax > 0 ? Math.Min(local.StepsMax, steps) : steps;
        for (int step = 0; step < count; step++)
        {
            double[] gradient = Gradient(w);
            for (int i = 0; i < w.Length; i++)
            {
                double g = gradient[i] + (term?.Correction?[i] ?? 0) + ((term?.Proximal ?? 0) * (w[i] - (term?.Anchor?[i] ?? start[i])));
                velocity[i] = (local.Momentum * velocity[i]) + g;
                w[i] -= local.LearningRate * velocity[i];
            }
        }

        for (int i = 0; i < w.Length; i++)
        {
            update[i] = (float)(w[i] - start[i]);
        }

        return new TrainingOutcome.Trained(examples, count, null, local.EvaluateFirst ? new Evaluation((int)examples, loss, null) : null);
    }
}
