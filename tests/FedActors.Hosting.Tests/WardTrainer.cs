using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Payloads;

namespace FedActors.Hosting.Tests;

// model.kind = softmax with two classes: a row of weights for each class, then the two biases.
internal sealed class WardTrainer(IReadOnlyList<(float[] Features, bool IsIll)> rows) : ITrainer
{
    public long Examples => rows.Count;

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        int n = rows[0].Features.Length;
        double loss = 0;
        update.Clear();
        foreach ((float[] x, bool isIll) in rows)
        {
            double score = model[(2 * n) + 1] - model[2 * n];
            for (int i = 0; i < n; i++)
            {
                score += (model[n + i] - model[i]) * x[i];
            }

            double p = 1 / (1 + Math.Exp(-score));
            float step = (float)(task.Local.LearningRate * ((isIll ? 1 : 0) - p) / rows.Count);
            loss -= Math.Log(Math.Max(isIll ? p : 1 - p, 1e-12)) / rows.Count;
            for (int i = 0; i < n; i++)
            {
                (update[i], update[n + i]) = (update[i] - (step * x[i]), update[n + i] + (step * x[i]));
            }

            (update[2 * n], update[(2 * n) + 1]) = (update[2 * n] - step, update[(2 * n) + 1] + step);
        }

        return new TrainingOutcome.Trained(Examples, Steps: 1, loss, GlobalModel: null);
    }
}
