namespace FedActors.Core.Strategies;

/// <summary>
/// Each site corrects its gradients with control variates: y = y - eta_l (g_i(y) - c_i + c). This keeps sites with non-IID data
/// from drifting apart.
/// </summary>
/// <remarks>
/// S. P. Karimireddy, S. Kale, M. Mohri, S. Reddi, S. Stich, A. T. Suresh, "SCAFFOLD: stochastic controlled averaging for
/// federated learning", ICML 2020, Algorithm 1 with option II. c is sent with the model, and c_i stays at the site. All sites
/// in a round have equal weight. c is the mean of all c_i, each taken from the site's last update that was counted in a
/// committed round. With momentum, K in option II is the total weight of the gradients in the update (<see cref="LocalWork"/>),
/// so c_i is still a mean of gradients.
/// </remarks>
/// <param name="settings">The strategy's settings. Only the server's learning rate is read.</param>
internal sealed class Scaffold(IStrategySettings settings) : Strategy
{
    private const int Control = 1;
    private readonly double _serverRate = settings.ServerRate(1);

    public override string Name => "scaffold";

    public override IReadOnlyList<string> SharedVectors { get; } = ["control"];

    public override string? Flaw(LocalTraining local) => StrategyFlaws.UnlessSgd(local, "SCAFFOLD's control variates are valid "
        + "only for SGD");

    public override TrainingOutcome Train(CentreWork work)
    {
        ReadOnlySpan<float> c = work.Shared(Control);
        float[] own = work.Recall("control") ?? new float[work.Length], next = new float[work.Length], correction = new float[work.Length];
        for (int i = 0; i < c.Length; i++)
        {
            correction[i] = c[i] - own[i];
        }

        TrainingOutcome outcome = work.Train(new LocalObjective { Correction = correction });
        if (outcome is TrainingOutcome.Trained { Steps: > 0 } trained)
        {
            double perStep = 1 / (LocalWork.Of(trained.Steps, work.Task.Local) * work.Task.Local.LearningRate);
            Span<float> dy = work.Change, dc = work.ChangeOf(Control);
            for (int i = 0; i < c.Length; i++)
            {
                next[i] = (float)(own[i] - c[i] - (dy[i] * perStep));
                dc[i] = next[i] - own[i];
            }

            // Buffers (non-trainable tensors) have no gradients to correct.
            foreach (TensorShape buffer in work.Shape.Buffers)
            {
                next.AsSpan(buffer.Offset, buffer.Length).Clear();
                dc.Slice(buffer.Offset, buffer.Length).Clear();
            }

            work.Memory.Save("control", work.Task.Round, next, isProvisional: true);
        }

        return outcome;
    }

    public override long WeightOf(long examples) => 1;

    public override void Step(in ServerSlice slice) =>
        ServerStep.Apply(slice, slice.Vector == Control ? (double)slice.Round.Count / slice.Round.Population / slice.Round.RateFactor : _serverRate);
}
