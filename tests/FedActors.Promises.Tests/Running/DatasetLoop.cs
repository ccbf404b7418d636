using My.Loop;
using TorchSharp.Modules;
using static TorchSharp.torch;

namespace FedActors.Promises.Tests.Running;

/// <summary>A loop with plain SGD on a <c>Dataset</c> of patients in five classes, with an evaluation of its own.</summary>
internal sealed class DatasetLoop : OwnLoop<DatasetLoop.Network>
{
    /// <summary>A site's test set is the beginning of its fresh rows.</summary>
    public const int TestRows = 20;

    private const int BatchRows = 16;

    public static Site CreateSite(Problem problem, SiteRows site) =>
        Site.FromDataset(site.Name, new Examples(problem, site.Rows), new Examples(problem, site.Fresh[..TestRows]));

    public static double[][] Predict(FederatedModel model, Problem problem)
    {
        using Network network = model.ToModule<Network>();
        double[] features = [.. problem.Fresh.SelectMany(new Features(problem).Encode)];
        using Tensor probabilities = network.call(tensor(features, float32).reshape(-1, Patients.Numbers.Length)).softmax(1);
        return [.. probabilities.data<float>().Select(value => (double)value).Chunk(Patients.ClassCount)];
    }

    /// <summary>Its batches have the shape [time, rows, features], which is the default of <c>pad_sequence</c>.</summary>
    public override void Evaluate(Network net, SiteTask task)
    {
        static (Tensor, Tensor) Collate(IEnumerable<Dictionary<string, Tensor>> rows, Device device) =>
            (nn.utils.rnn.pad_sequence(rows.Select(row => row["data"].unsqueeze(0))), stack(rows.Select(row => row["label"])));
        using var loader = new DataLoader<Dictionary<string, Tensor>, (Tensor, Tensor)>(
            task.Data, BatchRows, Collate, false, task.Device, disposeDataset: false);
        foreach ((Tensor steps, Tensor labels) in task.Batches(loader))
        {
            task.Report("loss", nn.functional.cross_entropy(net.call(steps[0]), labels));
        }
    }

    protected override optim.Optimizer CreateOptimizer(Network net, double rate) => optim.SGD(net.parameters(), rate);

    internal sealed class Network() : TwoLayers(Patients.Numbers.Length, Patients.ClassCount);

    private sealed class Examples(Problem problem, Row[] rows) : utils.data.Dataset
    {
        private readonly double[][] _features = [.. rows.Select(new Features(problem).Encode)];
        private readonly string[] _classes = problem.Classes;

        public override long Count => rows.Length;

        public override Dictionary<string, Tensor> GetTensor(long index) => new()
        {
            ["data"] = tensor(_features[index], float32),
            ["label"] = tensor((long)Array.IndexOf(_classes, rows[index].Outcome)),
        };
    }
}
