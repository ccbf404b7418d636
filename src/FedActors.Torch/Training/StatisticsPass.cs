using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>Measures the statistics of batch normalisation by evaluating one batch of examples at a time.</summary>
internal static class StatisticsPass
{
    /// <param name="batchSize">0 for all examples at once.</param>
    /// <param name="evaluate">Passes examples through the network, which perhaps only a user's loop can do.</param>
    public static float[] Run(NormalisationLayers layers, IExamples examples, int batchSize, Action<IExamples> evaluate)
    {
        int rows = batchSize == 0 ? examples.Count : Math.Min(batchSize, examples.Count);
        IEnumerable<int[]> batches = Enumerable.Range(0, examples.Count).Chunk(rows).Where(batch => batch.Length == rows);
        return layers.Measure(batches.Select(batch =>
            ((long)rows, (Action)(() => evaluate(new Batch(new SelectedExamples(examples, batch), layers))))));
    }

    /// <summary>An evaluation calls eval() before it reads its examples, so reading them is the moment to undo that.</summary>
    private sealed class Batch(IExamples examples, NormalisationLayers layers) : IExamples
    {
        public int Count => examples.Count;

        public (Tensor Inputs, Tensor Targets) Load(ReadOnlySpan<int> rows) => Prepare().Load(rows);

        public Dictionary<string, Tensor> LoadNamed(ReadOnlySpan<int> rows) => Prepare().LoadNamed(rows);

        public Dictionary<string, Tensor> LoadOne(int row) => Prepare().LoadOne(row);

        private IExamples Prepare()
        {
            layers.UseBatches();
            return examples;
        }
    }
}
