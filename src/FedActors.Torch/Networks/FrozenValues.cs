using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Networks;

/// <summary>Notices if training changes a tensor that is not sent. It keeps a sample and the sum of each, and no copy.</summary>
internal sealed class FrozenValues(IEnumerable<(string Name, Tensor Value)> tensors)
{
    private const int SampledValues = 1024;

    private readonly (string Name, Tensor Value, float[] Sample)[] _watched =
        [.. tensors.Where(each => each.Value.is_floating_point()).Select(each => (each.Name, each.Value, Sample(each.Value)))];

    /// <summary>Returns the name of a tensor that has changed, or null.</summary>
    public string? FindChanged() => Array.Find(_watched, each => !each.Sample.SequenceEqual(Sample(each.Value))).Name;

    private static float[] Sample(Tensor tensor)
    {
        using DisposeScope scope = NewDisposeScope();
        Tensor values = tensor.detach().flatten();

        // An odd step reaches different columns, and the sum covers the rows of an embedding between the samples.
        Tensor sample = values.slice(0, 0, values.numel(), (values.numel() / SampledValues) | 1);
        return [.. HostMemory.Read(sample), .. HostMemory.Read(values.sum())];
    }
}
