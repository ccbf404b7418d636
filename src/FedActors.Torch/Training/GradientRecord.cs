using static TorchSharp.torch;
using TensorPrimitives = System.Numerics.Tensors.TensorPrimitives;

namespace FedActors.Torch.Training;

/// <summary>
/// The sums of a task's gradients and of their squares. Adam moves a weight equally far for a tiny gradient and a large one, so
/// the sites that lack a class would outvote the one that has it. See decision record 72, and _reweighting.py for scripts.
/// </summary>
internal sealed class GradientRecord(NetworkTensors tensors)
{
    private const float FactorMax = 4, Epsilon = 1e-8f;

    private readonly (Tensor Sum, Tensor Squares)[] _sums =
        [.. tensors.Trained.Select(each => (zeros_like(each.Tensor), zeros_like(each.Tensor)))];

    public void AddGradients()
    {
        using IDisposable untracked = no_grad();
        using var scope = NewDisposeScope();
        foreach (((Tensor weights, _), (Tensor sum, Tensor squares)) in tensors.Trained.Zip(_sums))
        {
            if (NetworkTensors.GradientOf(weights) is { } gradient)
            {
                sum.add_(gradient);
                squares.add_(gradient.square());
            }
        }
    }

    /// <summary>Weights each change of an adaptive optimiser by the size of its gradients. Those of SGD already are.</summary>
    /// <returns>Whether most weights have had such an optimiser.</returns>
    public bool Reweight(ReadOnlySpan<float> received, Span<float> trained)
    {
        long lead = 0;
        foreach (((Tensor weights, int start), (Tensor sum, Tensor squares)) in tensors.Trained.Zip(_sums))
        {
            using var scope = NewDisposeScope();
            Range place = start..(start + (int)weights.numel());
            (float[] sums, float[] sizes) = ([.. HostMemory.Read(sum)], [.. HostMemory.Read(squares.sqrt())]);
            int moved = sizes.Count(size => size > 0);
            lead += moved > 0 && Reweight(received[place], sums, sizes, moved, trained[place]) ? moved : -moved;
        }

        return lead > 0;
    }

    private static bool Reweight(ReadOnlySpan<float> received, float[] sums, float[] sizes, int moved, Span<float> trained)
    {
        var descent = new float[trained.Length];
        TensorPrimitives.Subtract(received, trained, descent);
        if (!IsAdaptive(descent, sums, sizes))
        {
            return false;
        }

        var usual = (float)Math.Sqrt(sizes.Sum(size => (double)size * size) / moved);
        for (int i = 0; i < trained.Length; i++)
        {
            trained[i] = received[i] - (descent[i] * Math.Min(FactorMax, sizes[i] / usual));
        }

        return true;
    }

    /// <summary>Whether the weights have followed the normalised gradients more closely than the plain ones.</summary>
    private static bool IsAdaptive(float[] descent, float[] sums, float[] sizes)
    {
        float[] normalised = [.. sums.Zip(sizes, (sum, size) => sum / (size + Epsilon))];
        return TensorPrimitives.CosineSimilarity(descent, normalised) > TensorPrimitives.CosineSimilarity(descent, sums);
    }
}
