using static TorchSharp.torch;

namespace FedActors.Torch.Native;

/// <summary>
/// One use of libtorch in a user's process. Its random generator and thread count are global, so the sites of all local runs
/// take turns, and each turn restores what the program had.
/// </summary>
internal sealed class TorchTurn : IDisposable
{
    private static readonly Lock Gate = new();

    private readonly Tensor _random;
    private readonly int _threads;

    /// <summary>Waits for the turn. Dispose it on the same thread.</summary>
    public TorchTurn(int threads)
    {
        RequireLibrary();
        Gate.Enter();
        _random = Generator.Default.get_state();
        _threads = get_num_threads();
        set_num_threads(threads);
    }

    /// <exception cref="DllNotFoundException">libtorch is missing, or the program has the unpatched TorchSharp.</exception>
    public static void RequireLibrary()
    {
        TorchLibrary.Load();
        InitializeDeviceType(TorchSharp.DeviceType.CPU);
        if (!TorchLoader.IsCalled)
        {
            throw new DllNotFoundException("this program has loaded a TorchSharp that can free tensors while they are in use. "
                + "Reference the package FedActors.Torch with its build assets, which supply a patched copy.");
        }
    }

    public void Dispose()
    {
        try
        {
            set_num_threads(_threads);
            Generator.Default.set_state(_random);
            _random.Dispose();
        }
        finally
        {
            Gate.Exit();
        }
    }
}
