using TorchSharp;
using static TorchSharp.torch;
using Step = TorchSharp.torch.nn.Module<TorchSharp.torch.Tensor, TorchSharp.torch.Tensor>;

namespace FedActors.Torch.Networks;

/// <summary>Builds the TorchSharp modules for the <see cref="BuiltInNetwork"/> types.</summary>
internal static class BuiltInModules
{
    /// <summary>Creates the module with its initial weights.</summary>
    public static Network Create(BuiltInNetwork network, uint seed, Device device)
    {
        (Step module, PictureShape? picture) = network switch
        {
            ConvolutionalNetwork layered => (Of(layered), layered.Picture),
            ResidualNetwork residual => (Of(residual), residual.Picture),
            CharacterNetwork characters => (new CharacterReader(characters), null),
            _ => throw new ArgumentException($"{network} has no TorchSharp module", nameof(network)),
        };
        new NetworkTensors(module).Load(network.Initialise(seed).Values);
        Network made = Network.Of(module, device) with { IsBuiltIn = true };

        // These two keep megabytes of activations for each row. On few cores, small chunks save memory and cost no time.
        made = device.type == DeviceType.CPU && network is not ConvolutionalNetwork
            ? made with { ChunkRows = 8 * Math.Max(2, get_num_threads()) } : made;
        return picture is null ? made : made.Seeing(picture);
    }

    private static Step Of(ConvolutionalNetwork network)
    {
        List<(string, Step)> steps = [("layout", new ChannelsLast())];
        var weights = new Queue<(string Name, int[] Dimensions)>(network.Weights);
        bool isFlat = false;
        foreach ((int index, NetworkLayer layer) in network.Layers.Index())
        {
            if (layer is NetworkLayer.Pool(var by))
            {
                // Pooling before ReLU gives the same result with less work.
                steps.Insert(steps is [.., (_, TorchSharp.Modules.ReLU)] ? steps.Count - 1 : steps.Count,
                    ($"pool{index}", nn.MaxPool2d(by)));
                continue;
            }

            AddNext(layer as NetworkLayer.Conv);
            steps.Add(($"relu{index}", nn.ReLU()));
        }

        AddNext(convolution: null);
        return nn.Sequential([.. steps]);

        void AddNext(NetworkLayer.Conv? convolution)
        {
            if (convolution is null && !isFlat)
            {
                steps.Add(("flatten", nn.Flatten()));
                isFlat = true;
            }

            (string name, int[] sizes) = weights.Dequeue();
            steps.Add((name, convolution is null ? nn.Linear(sizes[1], sizes[0])
                : ChannelsLast.Convert(
                    nn.Conv2d(sizes[1], sizes[0], sizes[2], padding: convolution.IsPadded ? sizes[2] / 2 : 0))));
        }
    }

    private static Step Of(ResidualNetwork network)
    {
        int before = ResidualNetwork.FirstChannels;
        List<(string, Step)> steps =
        [
            ("conv1", ResidualBlock.Convolution(network.Picture.Channels, before, 3)), ("bn1", ResidualBlock.Norm(before)),
            ("relu", nn.ReLU(inplace: true)),
        ];
        for (int part = 0; part < ResidualNetwork.Parts; part++)
        {
            int inputs = before, outputs = before = ResidualNetwork.FirstChannels << part;
            steps.Add(($"layer{part + 1}", nn.Sequential([.. Enumerable.Range(0, ResidualNetwork.Blocks).Select(block => ($"{block}", (Step)new ResidualBlock(block == 0 ? inputs : outputs, outputs)))])));
        }

        return nn.Sequential([.. steps, ("avgpool", nn.AdaptiveAvgPool2d(1)), ("flatten", nn.Flatten()), ("fc", nn.Linear(before, network.Classes))]);
    }
}
