using System.Globalization;
using FedActors;
using FedActors.Torch.Custom;
using TorchSharp;
using static TorchSharp.torch;

namespace My.Loop;

public sealed class Threshold() : TwoLayers(features: 1, outputs: 2);

/// <summary>Learns the sign of the numbers in a site's own file, and keeps its optimizer and a count of its tasks.</summary>
public sealed class FolderLoop : TorchTrainer<Threshold>
{
    public override (utils.data.Dataset Train, utils.data.Dataset? Test) LoadData(int site, NetworkContext context)
    {
        string file = Path.Combine(context.Setting<string>("folder"), $"{context.Site}.txt");
        float[] values = [.. File.ReadLines(file).Select(line => float.Parse(line, CultureInfo.InvariantCulture))];
        return (new Numbers(values[30..]), new Numbers(values[..30]));
    }

    public override void Train(Threshold net, SiteTask task)
    {
        task.Report("received", net.parameters().Sum(parameter => parameter.sum().ToDouble()));
        Tensor tasks = (task.State.Find("tasks") ?? zeros(1)) + 1;
        task.Report("tasks", tasks);
        task.Report("last", task.RoundsMax);
        using var adam = optim.Adam(net.parameters(), task.LearningRate);
        task.State.Restore(adam);
        foreach (Dictionary<string, Tensor> batch in task.Batches())
        {
            adam.zero_grad();
            task.Backward(nn.functional.cross_entropy(net.call(batch["data"]), batch["label"]));
            adam.step();
        }

        task.State.Save(adam);
        task.State.Save("tasks", tasks);
    }

    public override void Evaluate(Threshold net, SiteTask task)
    {
        foreach (Dictionary<string, Tensor> batch in task.Batches())
        {
            task.Report("loss", nn.functional.cross_entropy(net.call(batch["data"]), batch["label"]));
            task.Report("batch", task.BatchSize);
        }
    }

    private sealed class Numbers(float[] values) : utils.data.Dataset
    {
        public override long Count => values.Length;

        public override Dictionary<string, Tensor> GetTensor(long index) =>
            new() { ["data"] = tensor([values[index]]), ["label"] = tensor(values[index] > 0 ? 1L : 0L) };
    }
}
