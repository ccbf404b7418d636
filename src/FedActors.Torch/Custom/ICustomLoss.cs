using static TorchSharp.torch;

namespace FedActors.Torch.Custom;

/// <summary>A network that replaces the default loss: cross-entropy for classes, and squared error for values.</summary>
public interface ICustomLoss
{
    /// <summary>Returns the mean loss of a batch, as a single value.</summary>
    /// <param name="output">The network's output.</param>
    /// <param name="target">The classes as int64[rows], the values as float32[rows, values], or your data set's targets.</param>
    Tensor Loss(Tensor output, Tensor target);
}
