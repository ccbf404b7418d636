using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>Gives grey images three equal channels if a user's network was written for colour.</summary>
internal static class ColourProbe
{
    private const int Colours = 3;

    /// <summary>Probing can change the module's tensors, so load a model afterwards.</summary>
    public static Network Fit(Network network, IReadOnlyList<int>? picture)
    {
        if (network.IsBuiltIn || picture is not [1, var height, var width] || Accepts(network, 1, height, width))
        {
            return network;
        }

        // Only the user's own loop may be able to run the module. Its first convolution then tells.
        bool needsColour = Accepts(network, Colours, height, width)
            || network.Module.parameters().FirstOrDefault(weight => weight.dim() == 4)?.shape[1] == Colours;
        return needsColour ? network with { Forward = grey => network.Forward(Expand(grey)), ExpandsGrey = true } : network;
    }

    /// <param name="grey">A batch of images, or of flat rows.</param>
    public static Tensor Expand(Tensor grey) => cat([grey, grey, grey], 1);

    private static bool Accepts(Network network, int channels, int height, int width) =>
        Runs(network, [2, channels, height, width]) || Runs(network, [2, channels * height * width]);

    private static bool Runs(Network network, long[] shape)
    {
        using IDisposable untracked = no_grad();
        using DisposeScope scope = NewDisposeScope();
        try
        {
            network.Module.eval();
            network.Run(zeros(shape));
            return true;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The user's forward function can throw anything at an input that it was not written for.
            return false;
        }
    }
}
