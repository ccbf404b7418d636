using FedActors;
using FedActors.Torch.Custom;
using TorchSharp;
using static TorchSharp.torch;

namespace My.Loop;

/// <summary>The site "wide" has a third output.</summary>
public sealed class SiteLayers(NetworkContext context) : TwoLayers(features: 1, outputs: context.Site == "wide" ? 3 : 2);

/// <summary>Learns the sign of a number. The site "small" has memory for the last layer, and "frail" only for scoring.</summary>
public sealed class UnfitLoop : TorchTrainer<SiteLayers>
{
    public override (utils.data.Dataset Train, utils.data.Dataset? Test) LoadData(int site, NetworkContext context) =>
        (new Sines(100 * site, 70), new Sines((100 * site) + 70, 30));

    public override void Train(SiteLayers net, SiteTask task)
    {
        if (task.Site == "frail" || (task.Site == "small" && net.parameters().First().requires_grad))
        {
            throw new InsufficientMemoryException();
        }

        using var adam = optim.Adam(net.parameters(), task.LearningRate);
        foreach (Dictionary<string, Tensor> batch in task.Batches())
        {
            adam.zero_grad();
            task.Backward(nn.functional.cross_entropy(net.call(batch["data"]), batch["label"]));
            adam.step();
        }
    }

    private sealed class Sines(int first, int count) : utils.data.Dataset
    {
        public override long Count => count;

        public override Dictionary<string, Tensor> GetTensor(long index)
        {
            float value = MathF.Sin(first + index);
            return new() { ["data"] = tensor([value]), ["label"] = tensor(value > 0 ? 1L : 0L) };
        }
    }
}
