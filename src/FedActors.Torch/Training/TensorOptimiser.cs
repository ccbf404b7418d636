using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>The run's optimiser for one task. It follows the definitions of PyTorch's SGD and Adam, on any device.</summary>
internal sealed class TensorOptimiser(TrainerMessage.Train task, int parameters) : IDisposable
{
    private readonly Tensor?[] _first = new Tensor?[parameters], _second = new Tensor?[parameters];

    // A parameter that takes part in only some batches has its own step count.
    private readonly int[] _steps = new int[parameters];

    /// <summary>Updates one parameter in place. The gradient can be overwritten.</summary>
    public void Step(int index, Tensor weights, Tensor gradient)
    {
        using IDisposable untracked = no_grad();
        using DisposeScope scope = NewDisposeScope();
        if (task.WeightDecay != 0)
        {
            gradient.add_(weights, task.WeightDecay);
        }

        if (task.Optimizer != LocalOptimizer.Adam)
        {
            Tensor direction = task.Momentum == 0 ? gradient : State(_first).mul_(task.Momentum).add_(gradient);
            weights.add_(direction, -task.LearningRate);
            return;
        }

        int step = ++_steps[index];
        if (FusedAdam.Suits(weights, gradient))
        {
            FusedAdam.Step(task, step, weights, gradient, State(_first), State(_second));
            return;
        }

        Tensor mean = State(_first).mul_(task.Beta1).add_(gradient, 1 - task.Beta1);
        Tensor square = State(_second).mul_(task.Beta2).addcmul_(gradient, gradient, 1 - task.Beta2);

        // MKL is very slow at the square root of zero, which every inactive unit has. Adding epsilon rounds this floor away.
        double correction = 1 - Math.Pow(task.Beta2, step), floor = Math.Pow(Math.ScaleB(task.Epsilon, -26), 2) * correction;
        Tensor scale = gradient.copy_(square).clamp_min_(floor).sqrt_().div_(Math.Sqrt(correction)).add_(task.Epsilon);
        weights.addcdiv_(mean, scale, -task.LearningRate / (1 - Math.Pow(task.Beta1, step)));

        Tensor State(Tensor?[] states) => states[index] ??= zeros_like(weights).DetachFromDisposeScope();
    }

    public void Dispose()
    {
        foreach (Tensor? state in _first.Concat(_second))
        {
            state?.Dispose();
        }
    }
}
