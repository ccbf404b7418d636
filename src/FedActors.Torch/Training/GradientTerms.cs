using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>What a strategy such as FedProx or SCAFFOLD adds to the gradient of every step.</summary>
/// <param name="anchor">The centre of the proximal term; null if there is no such term.</param>
/// <param name="correction">The vector that is added to every gradient; null for none.</param>
internal sealed class GradientTerms(Tensor? anchor, double proximal, Tensor? correction)
{
    public bool HasBeenAdded { get; private set; }

    /// <summary>Changes one parameter's gradient in place. Call it while no gradients are recorded.</summary>
    /// <param name="start">The parameter's offset in the model vector.</param>
    public void AddTo(Tensor gradient, Tensor weights, int start)
    {
        Tensor PartOf(Tensor vector) => vector.narrow(0, start, weights.numel()).view(weights.shape);

        HasBeenAdded = true;
        if (anchor is not null)
        {
            gradient.add_(weights - PartOf(anchor), proximal);
        }

        if (correction is not null)
        {
            gradient.add_(PartOf(correction));
        }
    }

    public void AddToAll(NetworkTensors tensors)
    {
        using IDisposable untracked = no_grad();
        foreach ((Tensor weights, int start) in tensors.Trained)
        {
            using var scope = NewDisposeScope();
            if (NetworkTensors.GradientOf(weights) is { } gradient)
            {
                AddTo(gradient, weights, start);
                weights.grad = gradient;
            }
        }
    }
}
