using static TorchSharp.torch;

namespace FedActors.Torch.Custom;

/// <summary>A network that loads its own examples in runs with <c>data.source = none</c>.</summary>
public interface ICustomData
{
    /// <summary>Returns a site's data. A node calls this once, and a simulation once for each site.</summary>
    /// <param name="site">The zero-based index of the site, below <c>data.centres</c>.</param>
    SiteData LoadData(int site);
}

/// <summary>
/// A site's data sets, such as those of <c>torch.utils.data.TensorDataset(inputs, targets)</c>. Each item is an input and its
/// target. Integer targets are classes.
/// </summary>
/// <param name="Train">The training examples.</param>
/// <param name="Test">The test examples; null if there are none.</param>
public sealed record SiteData(utils.data.Dataset<IList<Tensor>> Train, utils.data.Dataset<IList<Tensor>>? Test = null);
