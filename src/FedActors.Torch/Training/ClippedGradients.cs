using TorchSharp;
using TorchSharp.Modules;
using static TorchSharp.torch;
using Tensor = TorchSharp.torch.Tensor;

namespace FedActors.Torch.Training;

/// <summary>
/// Computes the sum of clipped per-example gradients with one backward pass. Each example's gradient is computed from a layer's
/// input and the gradient at the layer's output.
/// </summary>
internal sealed class ClippedGradients : IDisposable
{
    private readonly List<Layer> _layers = [];
    private readonly List<Action> _unhook = [];
    private readonly List<(Layer Layer, Tensor Input, Tensor Output)> _calls = [];

    /// <param name="network">A network for which <see cref="FlawOf"/> returns null.</param>
    /// <param name="tensors">The network's tensors, which give each parameter's offset in the model vector.</param>
    public ClippedGradients(Network network, NetworkTensors tensors)
    {
        foreach ((string name, nn.Module module) in ModulesOf(network))
        {
            if (module is nn.Module<Tensor, Tensor> layer && ParametersOf(layer) is var (weight, bias) && new Layer(name, layer, Trained(weight), Trained(bias)) is var known && (known.Weight ?? known.Bias) is not null)
            {
                _layers.Add(known);

                // Container modules dispose of their layers' outputs, so keep the original output here and give the container
                // an alias.
                _unhook.Add(layer.register_forward_hook((_, input, output) =>
                {
                    _calls.Add((known, input.alias(), output));
                    return output.alias();
                }).remove);
            }
        }

        (Tensor, int)? Trained(Tensor? parameter) => tensors.StartOf(parameter) is { } start ? (parameter!, start) : null;
    }

    /// <summary>
    /// Returns the reason, without a final full stop, why per-example gradients cannot be computed for a network, or null if
    /// they can.
    /// </summary>
    /// <param name="tryOut">Runs the network on one example.</param>
    public static string? FlawOf(Network network, NetworkTensors tensors, Action tryOut)
    {
        foreach ((string name, nn.Module module) in ModulesOf(network))
        {
            string type = module.GetType().Name;
            if (module is jit.ScriptModule)
            {
                return "a TorchScript file does not expose the inputs of its layers";
            }

            bool mixes = type.StartsWith("BatchNorm", StringComparison.Ordinal) && !tensors.IsStill(module);
            if (mixes || (module.named_parameters(recurse: false).Any(own => tensors.StartOf(own.parameter) is not null) && (module is not nn.Module<Tensor, Tensor> layer || ParametersOf(layer) is null)))
            {
                return $"{(name.Length > 0 ? name : "the network itself")} ({type}) "
                    + $"{(mixes ? "mixes the examples of a batch" : "has trainable parameters of its own")}; the supported "
                    + "layers are Linear, and Conv2d with one group and zero padding";
            }
        }

        using var gradients = new ClippedGradients(network, tensors);
        int[] starts = [.. gradients._layers.SelectMany(layer => new[] { layer.Weight?.Start, layer.Bias?.Start }).OfType<int>()];
        if (starts.Distinct().Count() < starts.Length)
        {
            // The layers' separate norms would understate the norm of their summed gradient.
            return "two layers share a parameter";
        }

        tryOut();
        return gradients.Odd();
    }

    /// <summary>Adds the clipped gradients of a chunk's examples to a sum.</summary>
    /// <param name="losses">Each example's loss.</param>
    /// <param name="clipNorm">The maximum norm of each example's gradient.</param>
    /// <param name="scale">The factor applied to the clipped gradients.</param>
    /// <param name="sum">The destination, a float32 tensor at least as long as the model vector.</param>
    public void AddTo(Tensor losses, double clipNorm, double scale, Tensor sum)
    {
        if (Odd() is { } flaw)
        {
            throw new InvalidOperationException(flaw);
        }

        IList<Tensor> slopes = autograd.grad([losses.sum()], [.. _calls.Select(call => call.Output)]);
        using IDisposable isPlain = no_grad();
        LayerGradient[] gradients = [.. _calls.Select((call, i) => LayerGradient.Of(call.Layer.Module, call.Input, slopes[i], call.Layer.Weight is not null, call.Layer.Bias is not null))];
        for (int example = 0; example < losses.shape[0]; example++)
        {
            double norm = Math.Sqrt(gradients.Sum(gradient => (double)gradient.SquaredNorm(example)));

            // An example with a non-finite gradient contributes nothing, as in dense models. Throwing instead would make the
            // point at which training stops depend on the private examples.
            float share = double.IsFinite(norm) ? (float)(scale * Math.Min(1, clipNorm / norm)) : 0;
            foreach (LayerGradient gradient in gradients)
            {
                gradient.Count(example, share);
            }
        }

        foreach ((LayerGradient gradient, (Layer layer, _, _)) in gradients.Zip(_calls))
        {
            gradient.AddTo(PartOf(sum, layer.Weight), PartOf(sum, layer.Bias));
        }

        _calls.Clear();
    }

    public void Dispose() => _unhook.ForEach(remove => remove());

    /// <summary>
    /// Returns an error message if a layer did not run exactly once, in which case per-example gradients cannot be computed.
    /// </summary>
    private string? Odd() => _layers.Select(layer => (layer.Name, Runs: _calls.Count(call => call.Layer == layer))).FirstOrDefault(layer => layer.Runs != 1) is { Name: { } name, Runs: var runs }
        ? $"{name} runs {runs} times per example instead of once; forward() must run each layer exactly once, through the "
            + "layer's call() method" : null;

    private static Tensor? PartOf(Tensor sum, (Tensor Tensor, int Start)? parameter) => parameter is var (tensor, start) ? sum.narrow(0, start, tensor.numel()).view(tensor.shape) : null;

    private static IEnumerable<(string Name, nn.Module Module)> ModulesOf(Network network) => network.Module.named_modules().Append(("", network.Module)).DistinctBy(named => named.Item2);

    private static (Tensor Weight, Tensor? Bias)? ParametersOf(nn.Module<Tensor, Tensor> module) => module switch
    {
        Linear linear => (linear.weight!, linear.bias),
        Conv2d { groups: 1, padding_mode: PaddingModes.Zeros, padding_type: null } convolution => (convolution.weight!, convolution.bias),
        _ => null,
    };

    /// <summary>A layer and its trained parameters, each with its offset in the vector.</summary>
    private sealed record Layer(string Name, nn.Module<Tensor, Tensor> Module, (Tensor Tensor, int Start)? Weight, (Tensor Tensor, int Start)? Bias);
}
