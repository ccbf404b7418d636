namespace FedActors.Learning.Training;

/// <summary>Applies <see cref="LocalObjective.DistilledClasses"/> to the gradient of the cross-entropy.</summary>
internal sealed unsafe class Distillation
{
    private readonly NetworkPlan _plan;
    private readonly IReadOnlyList<int> _classes;
    private readonly float* _teacher;
    private readonly ForwardPass _forward;
    private readonly double[] _probabilities;

    public Distillation(LocalObjective objective, NetworkPlan plan, Scratch scratch, int rowsMax)
    {
        (_plan, _classes) = (plan, objective.DistilledClasses!);
        _teacher = scratch.Take(plan.CopyLength);
        _forward = new ForwardPass(plan, scratch, rowsMax);
        _probabilities = new double[plan.Layers[^1].Layout.Outputs];
        fixed (float* anchor = objective.Anchor)
        {
            plan.Pack(anchor, _teacher);
        }
    }

    public static long ScratchLength(NetworkPlan plan, int rowsMax) =>
        Scratch.Rounded(plan.CopyLength) + ForwardPass.ScratchLength(plan, rowsMax);

    /// <param name="gradient">The gradient with respect to the outputs, already multiplied by the scale.</param>
    /// <returns>What the softened targets add to the sum of the rows' losses.</returns>
    public double SoftenTargets(BatchBuffer batch, int rows, ForwardPass student, float* gradient, float scale)
    {
        double added = 0;
        _forward.Run(_teacher, batch.Features, batch.FeatureStride, rows);
        float* outputs = _forward.OutputsOf(_plan.Layers.Length - 1), learnt = student.OutputsOf(_plan.Layers.Length - 1);
        nint stride = _plan.Layers[^1].OutputStride;
        for (int row = 0; row < rows; row++, outputs += stride, learnt += stride, gradient += stride)
        {
            Scores.Softmax(new ReadOnlySpan<float>(outputs, _probabilities.Length), _probabilities);
            int label = batch.Targets.Labels[row];
            double cap = Math.Min(1, LocalObjective.DistilledMax / _classes.Sum(each => _probabilities[each]));
            double weight = batch.Targets.ClassWeights == null ? scale : scale * batch.Targets.ClassWeights[label];
            foreach (int each in _classes)
            {
                double moved = cap * _probabilities[each];
                gradient[each] -= (float)(weight * moved);
                gradient[label] += (float)(weight * moved);
                added += moved * (learnt[label] - learnt[each]);
            }
        }

        return added;
    }
}
