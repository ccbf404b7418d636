using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Native;

internal static class TorchDevice
{
    /// <summary>Returns the device for a value of <c>training.device</c>.</summary>
    /// <exception cref="ArgumentException">The device was named, but cannot compute.</exception>
    public static Device Choose(string name, Action<string> warn)
    {
        if (name == "cpu")
        {
            return CPU;
        }

        if (name == "auto" && !cuda.is_available())
        {
            if (new GpuDevices().HasDriver)
            {
                warn("this machine has an NVIDIA driver, but libtorch finds no GPU, so training.device = auto uses the CPU. Run "
                    + "`fedactors install-trainer --device cuda`, or set training.device = cpu");
            }

            return CPU;
        }

        try
        {
            // Try a real operation, because TorchSharp's own test for MPS looks only at the operating system.
            using DisposeScope scope = NewDisposeScope();
            Device chosen = name == "mps" ? new Device(DeviceType.MPS) : new Device(DeviceType.CUDA, 0);
            HostMemory.Read(ones(2, device: chosen) * 2);
            return chosen;
        }
        catch (Exception error) when (error is ExternalException or InvalidOperationException or NotSupportedException)
        {
            string need = name == "mps" ? "It needs a Mac with Apple silicon"
                : "It needs an NVIDIA GPU, its driver, and `fedactors install-trainer --device cuda`";

            // Only libtorch's errors give a cause, such as an old driver. TorchSharp's repeat that the device is missing.
            string cause = error is ExternalException ? $" ({TorchError.Describe(error)})" : "";
            throw new ArgumentException($"training.device is {name}, but that device is not available here{cause}. "
                + $"{need}. To train without it, set training.device = cpu");
        }
    }
}
