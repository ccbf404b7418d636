using FedActors.Torch;
using static TorchSharp.torch;

namespace FedActors.TorchJobs;

/// <summary>Measures the statistics of a user's network on batches of its inputs.</summary>
internal static class TorchAdaptation
{
    public static FederatedModel Adapt<TModule>(
        FederatedModel model, IEnumerable<Tensor> batches, Action<TModule, Tensor>? forward)
        where TModule : nn.Module
    {
        model.RequireStatistics();
        using TrainedNetwork network = TorchScorer.Load(model.Saved, NetworkSource.Of(() => typeof(TModule)));
        var module = (TModule)network.Module;
        forward ??= module is nn.Module<Tensor, Tensor> plain ? (_, batch) => plain.call(batch) : throw new ArgumentException(
            $"{typeof(TModule).Name} is no Module<Tensor, Tensor>. Pass a function that runs it on a batch.", nameof(forward));

        var tensors = new NetworkTensors(module);
        var layers = new NormalisationLayers(module, tensors);
        var vector = new float[tensors.Length];
        tensors.Save(vector);
        layers.UseBatches();
        float[] measured =
            layers.Measure(ListUsable(batches).Select(each => (each.shape[0], (Action)(() => forward(module, each)))));

        ModelShape shape = ModelShape.Of([.. tensors.Shapes.Select(tensor => (tensor.Name, tensor.Shape.ToArray()))]);
        float[] adapted = RunningStatistics.Replace(shape, vector, measured)
            ?? throw new ArgumentException("The statistics are not finite. Check for missing values.", nameof(batches));
        return model.WithStatistics(new ModelVector(shape, adapted));
    }

    /// <summary>Skips a single example that is left over from larger batches, because it may have no variance.</summary>
    private static IEnumerable<Tensor> ListUsable(IEnumerable<Tensor> batches)
    {
        (long rows, long largest) = (0, 0);
        foreach (Tensor batch in batches)
        {
            largest = Math.Max(largest, batch.shape[0]);
            if (batch.shape[0] >= Math.Min(largest, RunningStatistics.RowsMin))
            {
                rows += batch.shape[0];
                yield return batch;
            }
        }

        if (rows < RunningStatistics.RowsMin)
        {
            throw new ArgumentException($"Of the inputs, {RunningStatistics.DescribeShortage(rows)}", nameof(batches));
        }
    }
}
