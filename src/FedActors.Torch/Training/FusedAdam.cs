using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>libtorch's Adam step in one pass. TorchSharp has no binding for it, but TorchScript can call it.</summary>
internal static class FusedAdam
{
    // TorchScript drops the call as dead code unless the result depends on its list. The numbers come in a tensor, because
    // TorchSharp does not keep a scalar argument alive during the call.
    private const string Source = """
        def step(weights: Tensor, gradient: Tensor, mean: Tensor, square: Tensor, terms: Tensor) -> Tensor:
            changed = [weights]
            none: List[Tensor] = []
            torch._fused_adam_(
                changed, [gradient], [mean], [square], none, [terms[0].float()], lr=float(terms[1]), beta1=float(terms[2]),
                beta2=float(terms[3]), weight_decay=0.0, eps=float(terms[4]), amsgrad=False, maximize=False)
            return changed[0]

        """;

    private static readonly Lazy<jit.CompilationUnit> Script = new(() => jit.compile(Source));

    /// <summary>The kernel pairs the values by their places in memory. It has been tested only on the CPU.</summary>
    public static bool Suits(Tensor weights, Tensor gradient) =>
        weights.device_type == DeviceType.CPU && weights.is_contiguous() && gradient.is_contiguous();

    /// <summary>Updates the weights and both moments in place. Call it inside a dispose scope.</summary>
    /// <param name="step">Counts from 1.</param>
    public static void Step(TrainerMessage.Train task, int step, Tensor weights, Tensor gradient, Tensor mean, Tensor square)
    {
        double[] terms = [step, task.LearningRate, task.Beta1, task.Beta2, task.Epsilon];
        Script.Value.invoke("step", weights, gradient, mean, square, tensor(terms, float64, CPU));
    }
}
