using FedActors;
using TorchSharp.Modules;
using static TorchSharp.torch;

namespace My.Loop;

public class TwoLayers : nn.Module<Tensor, Tensor>
{
    // The fields name the tensors.
    protected readonly Linear hidden, output;

    public TwoLayers(int features, int outputs)
        : base(nameof(TwoLayers))
    {
        (hidden, output) = (nn.Linear(features, 16), nn.Linear(16, outputs));
        RegisterComponents();
    }

    public override Tensor forward(Tensor input) => output.call(hidden.call(input).relu());
}

public abstract class OwnLoop<TModule> : TorchTrainer<TModule>
    where TModule : TwoLayers
{
    public override void Train(TModule net, SiteTask task)
    {
        using optim.Optimizer optimizer = CreateOptimizer(net, task.LearningRate);
        foreach (Dictionary<string, Tensor> batch in task.Batches())
        {
            optimizer.zero_grad();
            task.Backward(ComputeLoss(net.call(batch["data"]), batch["label"]));
            optimizer.step();
        }
    }

    protected virtual optim.Optimizer CreateOptimizer(TModule net, double rate) => optim.Adam(net.parameters(), rate);

    private static Tensor ComputeLoss(Tensor outputs, Tensor labels) => labels.is_floating_point()
        ? nn.functional.mse_loss(outputs, labels.reshape(outputs.shape))
        : nn.functional.cross_entropy(outputs, labels);
}

public sealed class TableLoop : OwnLoop<TwoLayers>;
