using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Networks;

/// <summary>A module on its device: a built-in network, a user's class or a TorchScript file.</summary>
/// <param name="Module">The module, which holds the tensors and the training mode.</param>
/// <param name="Forward">The forward function for a batch on the device.</param>
internal sealed record Network(nn.Module Module, Func<Tensor, Tensor> Forward, Device Device)
{
    /// <summary>
    /// The number of rows that pass through the network at once, if splitting a batch cannot change the result.
    /// </summary>
    public int ChunkRows { get; init; } = ScoringBatch.RowsMax;

    /// <summary>The user's own training loop; null for the built-in one.</summary>
    public TorchTrainer? Loop { get; init; }

    /// <summary>Whether the network is built in, and therefore known to treat each example on its own.</summary>
    public bool IsBuiltIn { get; init; }

    /// <summary>Whether an example's output depends on the rest of its batch even in evaluation mode.</summary>
    public bool MixesRows { get; init; }

    /// <summary>Whether the module gets grey images with three equal channels.</summary>
    public bool ExpandsGrey { get; init; }

    /// <summary>The operations whose mode tracing has fixed, such as dropout.</summary>
    public IReadOnlyList<string> TracedOperations { get; init; } = [];

    /// <summary>Moves a module to the device. This replaces its parameters, so collect them afterwards.</summary>
    public static Network Of(nn.Module module, Device device)
    {
        int CountParameters() => module.parameters().DistinctBy(HostMemory.IdentityOf).Count();
        int before = CountParameters();
        if (device.type != DeviceType.CPU)
        {
            SharedTensors.Convert(module, tensor => tensor.to(device));
        }

        module.to(device);
        return CountParameters() == before ? new Network(module, FindForward(module), device) : throw new ArgumentException(
            $"two Parameter objects share their values, and TorchSharp separates them when it moves a module to {device}. "
            + "Assign the same object to both layers, as in head.weight = embedding.weight, or set training.device = cpu");
    }

    private static Func<Tensor, Tensor> FindForward(nn.Module module)
    {
        if (module is nn.Module<Tensor, Tensor> plain)
        {
            return plain.call;
        }

        return _ => throw new ShareableException($"{module.GetType().Name} is no Module<Tensor, Tensor>, so only your own code "
            + "can run it");
    }

    /// <summary>Runs the network on a batch from any device.</summary>
    public Tensor Run(Tensor input) => Forward(input.to(Device));

    /// <summary>Returns a network that reshapes each input row into an image first.</summary>
    public Network Seeing(PictureShape picture) =>
        this with { Forward = rows => Forward(rows.reshape(-1, picture.Channels, picture.Height, picture.Width)) };

    /// <summary>Returns a network that rejects outputs whose shape does not fit the examples.</summary>
    public Network Returning(int width, string what) => this with
    {
        Forward = input =>
        {
            long rows = input.shape[0];
            Tensor output = Forward(input);

            // A network that ends with squeeze() drops the dimensions of size 1.
            return output.dim() < 2 && Math.Min(rows, width) == 1 && output.numel() == rows * width ? output.reshape(rows, width)
                : output.shape.SequenceEqual([rows, width]) ? output
                : throw new ShareableException(
                    $"the network returns a tensor of shape [{InvariantText.Join(", ", output.shape)}] for "
                    + $"{rows} examples; expected one row per example, with {width} {what}");
        },
    };
}
