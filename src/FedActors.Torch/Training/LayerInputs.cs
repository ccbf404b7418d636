using System.Reflection;
using TorchSharp.Modules;
using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>Collects the inputs of a network's last linear layer during an evaluation.</summary>
internal static class LayerInputs
{
    // The weaver adds this field, which each thread has for itself.
    private static readonly FieldInfo Observer =
        typeof(Linear).GetField("Observer", BindingFlags.NonPublic | BindingFlags.Static)!;

    /// <summary>Returns the inputs row by row; none if the layer is tied, is not the last, or gets sequences.</summary>
    /// <param name="weights">The name of the layer's weights.</param>
    public static float[] Collect(nn.Module module, string weights, Action evaluate)
    {
        (string Name, nint Identity)[] all =
            [.. module.named_parameters().Select(each => (each.name, HostMemory.IdentityOf(each.parameter)))];
        nint[] wanted = [.. all.Where(each => each.Name == weights).Select(each => each.Identity)];
        if (all.Count(each => wanted.Contains(each.Identity)) != 1)
        {
            return [];
        }

        List<float> inputs = [];
        bool isLast = false;
        Observer.SetValue(null, (Action<object, object>)((layer, input) =>
        {
            isLast = HostMemory.IdentityOf(((Linear)layer).weight) == wanted[0] && ((Tensor)input).dim() == 2;
            if (isLast)
            {
                inputs.AddRange(HostMemory.Read((Tensor)input));
            }
        }));
        try
        {
            evaluate();
        }
        finally
        {
            Observer.SetValue(null, null);
        }

        return isLast ? [.. inputs] : [];
    }
}
