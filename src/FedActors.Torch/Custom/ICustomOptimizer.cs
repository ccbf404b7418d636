using TorchSharp.Modules;
using static TorchSharp.torch;

namespace FedActors.Torch.Custom;

/// <summary>A network that replaces the run's optimizer.</summary>
public interface ICustomOptimizer
{
    /// <summary>Creates the optimizer for one task.</summary>
    /// <param name="parameters">The parameters that the run trains.</param>
    /// <param name="learningRate">The run's learning rate for this round.</param>
    optim.Optimizer CreateOptimizer(IReadOnlyList<Parameter> parameters, double learningRate);
}
