using FedActors;
using static TorchSharp.torch;

namespace Shared.Deep;

/// <summary>The manual's loop with the network's optimiser. It also reports its work, so that a peer can do as much.</summary>
internal abstract class DeepLoop<TNetwork> : TorchTrainer<TNetwork>
    where TNetwork : DeepNetwork
{
    public override void Train(TNetwork module, SiteTask task)
    {
        using optim.Optimizer optimiser = module.CreateOptimizer(task.LearningRate);
        int steps = 0;
        foreach (Dictionary<string, Tensor> batch in task.Batches())
        {
            optimiser.zero_grad();
            task.Backward(module.ComputeLoss(module.call(batch["data"]), batch["label"]));
            optimiser.step();
            steps++;
        }

        task.Report("steps", steps);
        task.Report("batch", task.BatchSize);
    }

    public override void Evaluate(TNetwork module, SiteTask task)
    {
        foreach (Dictionary<string, Tensor> batch in task.Batches())
        {
            task.Report("loss", module.ComputeLoss(module.call(batch["data"]), batch["label"]));
        }
    }
}

internal sealed class ResNetLoop : DeepLoop<SmallResNet>;

internal sealed class UNetLoop : DeepLoop<SmallUNet>;

internal sealed class LstmLoop : DeepLoop<SmallLstm>;

internal sealed class SignalLoop : DeepLoop<SignalCnn>;

internal sealed class FrozenLoop : DeepLoop<FrozenBase>;
