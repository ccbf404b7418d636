using static TorchSharp.torch;

namespace FedActors.Torch.Networks;

/// <summary>
/// A common wrapper for two different module types: modules loaded from TorchScript files and modules created from classes.
/// </summary>
/// <param name="Module">The module, which holds the tensors and the training mode.</param>
/// <param name="Answer">
/// The forward function, from float32[rows, features] or float32[rows, channels, height, width] to float32[rows, outputs].
/// </param>
internal sealed record Network(nn.Module Module, Func<Tensor, Tensor> Answer)
{
    /// <summary>Wraps a module that maps one tensor to another.</summary>
    public static Network Of(nn.Module<Tensor, Tensor> module) => new(module, module.call);

    /// <summary>Returns a network that reshapes each input row into an image first.</summary>
    public Network Seeing(PictureShape picture) => this with { Answer = rows => Answer(rows.view(-1, picture.Channels, picture.Height, picture.Width)) };
}
