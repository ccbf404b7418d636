using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Networks;

/// <summary>
/// Keeps tied weights tied. TorchSharp moves a module by replacing and disposing each layer's tensors, which ruins one that
/// another layer also holds. It leaves a tensor alone that is already in its place.
/// </summary>
internal static class SharedTensors
{
    /// <summary>Gives each tensor that several layers hold its converted value, and keeps the object.</summary>
    public static void Convert(nn.Module module, Func<Tensor, Tensor> convert)
    {
        Tensor[] shared = [.. module.modules().Append(module).Distinct()
            .SelectMany(layer => layer.parameters(recurse: false).Concat(layer.buffers(recurse: false)))
            .GroupBy(tensor => tensor.Handle).Where(places => places.Count() > 1).Select(places => places.First())];
        foreach (Tensor tensor in shared)
        {
            using DisposeScope scope = NewDisposeScope();
            Tensor moved = convert(tensor.detach()).requires_grad_(tensor.requires_grad);
            (HandleOf(tensor), HandleOf(moved)) = (HandleOf(moved), HandleOf(tensor));
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "handle")]
    private static extern ref nint HandleOf(Tensor tensor);
}
