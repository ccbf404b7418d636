using static TorchSharp.torch;
using static TorchSharp.torch.nn;

namespace FedActors.Hosting.Tests.Library;

public sealed class SmallNetwork : Module<Tensor, Tensor>
{
    private readonly Module<Tensor, Tensor> _layers;

    public SmallNetwork(int features, int outputs)
        : base(nameof(SmallNetwork))
    {
        _layers = Sequential(Linear(features, 8), ReLU(), Linear(8, outputs));
        RegisterComponents();
    }

    public override Tensor forward(Tensor input) => _layers.call(input);
}

/// <summary>Takes the steps of the built-in loop.</summary>
public sealed class PlainSgd : TorchTrainer<SmallNetwork>
{
    public override void Train(SmallNetwork module, SiteTask task)
    {
        using var sgd = optim.SGD(module.parameters(), task.LearningRate);
        foreach (Dictionary<string, Tensor> batch in task.Batches())
        {
            sgd.zero_grad();
            task.Backward(functional.cross_entropy(module.call(batch["data"]), batch["label"]));
            sgd.step();
        }
    }
}

public sealed class AutoEncoder : Module<Tensor, Tensor>
{
    private readonly Module<Tensor, Tensor> _layers;

    public AutoEncoder(int features)
        : base(nameof(AutoEncoder))
    {
        _layers = Sequential(
            ("in", Linear(features, 8)), ("norm", BatchNorm1d(8)), ("drop", Dropout(0.05)), ("out", Linear(8, features)));
        RegisterComponents();
    }

    public override Tensor forward(Tensor input) => _layers.call(input);
}

/// <summary>Uses TorchSharp's own loader.</summary>
public class Reconstruct : TorchTrainer<AutoEncoder>
{
    public override void Train(AutoEncoder module, SiteTask task)
    {
        using var adam = optim.Adam(module.parameters(), task.LearningRate);
        using var loader = TorchSharp.torch.utils.data.DataLoader(
            task.Data, ChooseBatch(task), shuffle: true, task.Device, task.Seed, drop_last: true);
        foreach (Dictionary<string, Tensor> batch in task.Batches(loader))
        {
            adam.zero_grad();
            task.Backward(functional.mse_loss(module.call(batch["data"]), batch["data"]));
            adam.step();
            task.Report("process", Environment.ProcessId);
        }
    }

    public override void Evaluate(AutoEncoder module, SiteTask task)
    {
        foreach (Dictionary<string, Tensor> batch in task.Batches())
        {
            task.Report("loss", functional.mse_loss(module.call(batch["data"]), batch["data"]));
        }
    }

    protected virtual int ChooseBatch(SiteTask task) => 32;
}

public sealed class FailsAtSouth : Reconstruct
{
    public override void Train(AutoEncoder module, SiteTask task)
    {
        if (task is { Site: "south", Round: 2 })
        {
            throw new TimeZoneNotFoundException("a fault of the user");
        }

        base.Train(module, task);
    }
}

public sealed class NormalisedNetwork : Module<Tensor, Tensor>
{
    private readonly Module<Tensor, Tensor> _layers;

    public NormalisedNetwork(int features, int outputs)
        : base(nameof(NormalisedNetwork))
    {
        _layers = Sequential(Linear(features, 8), BatchNorm1d(8), ReLU(), Linear(8, outputs));
        RegisterComponents();
    }

    public override Tensor forward(Tensor input) =>
        input.shape[0] <= 3 ? _layers.call(input) : throw new InsufficientMemoryException();
}

public sealed class ReportsInputs : Reconstruct
{
    public override void Train(AutoEncoder module, SiteTask task)
    {
        task.Report("inputs", task.Batches().Select(batch => batch["data"].sum().item<float>()).First());
        base.Train(module, task);
    }

    protected override int ChooseBatch(SiteTask task) => task.BatchSize;
}

public sealed class NeedsSmallBatches : Reconstruct
{
    public override void Train(AutoEncoder module, SiteTask task)
    {
        if (task.BatchSize > 8)
        {
            throw new InsufficientMemoryException();
        }

        task.Report("rows", task.BatchSize);
        task.Report("steps", task.Steps);
        base.Train(module, task);
    }
}

public sealed class ForgetsStep : Reconstruct
{
    public override void Train(AutoEncoder module, SiteTask task)
    {
        foreach (Dictionary<string, Tensor> batch in task.Batches())
        {
            task.Backward(functional.mse_loss(module.call(batch["data"]), batch["data"]));
            task.Report("tensors", batch.Count);
        }
    }
}

public sealed class IgnoresBatches : Reconstruct
{
    public override void Train(AutoEncoder module, SiteTask task)
    {
    }
}

/// <summary>Points in the plane, whose class is the sign of their sum.</summary>
public sealed class Points(int seed, int count) : TorchSharp.torch.utils.data.Dataset
{
    public override long Count => count;

    public override Dictionary<string, Tensor> GetTensor(long index)
    {
        var random = new Random((seed * count) + (int)index);
        float[] point = [random.NextSingle() - 0.5f, random.NextSingle() - 0.5f];
        return new() { ["data"] = tensor(point), ["label"] = tensor(point.Sum() > 0 ? 1L : 0L) };
    }
}

public sealed class Line : Module<Tensor, Tensor>
{
    private readonly Module<Tensor, Tensor> _layer = Linear(2, 2);

    public Line()
        : base(nameof(Line)) => RegisterComponents();

    public override Tensor forward(Tensor input) => _layer.call(input);
}
