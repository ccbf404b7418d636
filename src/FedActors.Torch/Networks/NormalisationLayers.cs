using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Networks;

/// <summary>The layers of batch normalisation whose running statistics are in a model's vector.</summary>
internal sealed class NormalisationLayers
{
    // A layer that moves its statistics by less than this share has not taken part in the forward pass.
    private const double MomentumMin = 1e-4;

    private readonly NetworkTensors _tensors;
    private readonly nn.Module[] _layers;

    // In the order of the vector.
    private readonly Tensor[] _statistics;

    public NormalisationLayers(nn.Module module, NetworkTensors tensors)
    {
        string[] names = [.. tensors.Shapes.Select(tensor => tensor.Name).Where(ModelShape.IsRunningStatistic)];
        _tensors = tensors;
        _statistics = [.. names.Join(module.named_buffers(), name => name, each => each.name, (_, each) => each.buffer)];
        _layers = [.. module.named_modules().Where(layer => names.Contains($"{layer.name}.{ModelShape.RunningVariance}"))
            .Select(layer => layer.module)];
    }

    /// <summary>Makes the layers normalise by the statistics of each batch.</summary>
    public void UseBatches() => Array.ForEach(_layers, layer => layer.train());

    /// <summary>Returns the batches' mean statistics, in the order of the vector. The module's become undefined.</summary>
    /// <param name="batches">Each batch's size, and an action that passes it forward after <see cref="UseBatches"/>.</param>
    /// <remarks>
    /// A pass moves each statistic towards the batch's by the layer's momentum, which TorchScript does not reveal. Passing the
    /// first batch twice, from two different values, measures it.
    /// </remarks>
    public float[] Measure(IEnumerable<(long Rows, Action Forward)> batches)
    {
        using IDisposable untracked = no_grad();
        float[] received = Read(), zeros = new float[received.Length];
        double[] sums = new double[received.Length];
        double[]? momentum = null;
        long seen = 0;
        foreach ((long rows, Action forward) in batches)
        {
            float[] moved = Pass(zeros, forward);
            momentum ??= MeasureMomentum(moved, forward);
            seen += rows;
            for (int i = 0; i < sums.Length; i++)
            {
                sums[i] += (double)rows * moved[i];
            }
        }

        return [.. received.Select((value, i) => momentum?[i] >= MomentumMin ? (float)(sums[i] / seen / momentum[i]) : value)];
    }

    /// <summary>Returns an action for each step's end, which lets the present statistics normalise every second batch.</summary>
    public Action AlternateWithStored()
    {
        float[] stored = Read();
        nn.Module[] paused = [];
        return () =>
        {
            Write(stored);
            Array.ForEach(paused, layer => layer.train());

            // A layer that the user's code keeps in evaluation mode stays in it.
            paused = paused is [] ? Array.FindAll(_layers, layer => layer.training) : [];
            Array.ForEach(paused, layer => layer.eval());
        };
    }

    private double[] MeasureMomentum(float[] fromZero, Action forward)
    {
        // A start of the same size as the result keeps the difference precise.
        float[] start = Array.ConvertAll(fromZero, value => Math.Max(1, Math.Abs(value))), fromStart = Pass(start, forward);
        return [.. start.Select((value, i) => 1 - (((double)fromStart[i] - fromZero[i]) / value))];
    }

    private float[] Pass(float[] start, Action forward)
    {
        using DisposeScope scope = NewDisposeScope();
        _tensors.ResetOtherBuffers();
        Write(start);
        forward();
        return Read();
    }

    private float[] Read()
    {
        using DisposeScope scope = NewDisposeScope();
        return [.. _statistics.SelectMany(tensor => HostMemory.Read(tensor).ToArray())];
    }

    private void Write(ReadOnlySpan<float> values)
    {
        using IDisposable untracked = no_grad();
        using DisposeScope scope = NewDisposeScope();
        foreach (Tensor tensor in _statistics)
        {
            int length = (int)tensor.numel();
            tensor.copy_(HostMemory.TensorOf(values[..length], tensor.shape));
            values = values[length..];
        }
    }
}
