namespace FedActors.Torch.Native;

/// <summary>
/// The patched TorchSharp creates this by its name before it looks for libtorch. A program can thus use tensors before its first
/// call of FedActors.
/// </summary>
internal sealed class TorchLoader
{
    public TorchLoader()
    {
        IsCalled = true;
        TorchLibrary.LoadIfInstalled();
    }

    /// <summary>Once TorchSharp has started, this says whether it is the patched copy.</summary>
    public static bool IsCalled { get; private set; }
}
