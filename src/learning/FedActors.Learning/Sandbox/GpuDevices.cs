using System.Diagnostics;

namespace FedActors.Learning.Sandbox;

/// <summary>
/// NVIDIA's device files. CUDA creates nvidia-uvm on first use with a set-user-ID helper. A confined process cannot gain those
/// rights, and Landlock has no rule for a file that does not exist yet, so the node runs the helper first.
/// </summary>
internal sealed record GpuDevices(string Folder = "/dev", string Helper = "/usr/bin/nvidia-modprobe")
{
    private static readonly TimeSpan HelperMax = TimeSpan.FromSeconds(30);

    /// <summary>Whether NVIDIA's driver has made its devices on this machine.</summary>
    public bool HasDriver => File.Exists(Path.Combine(Folder, "nvidiactl"));

    /// <summary>Returns the device files. If one cannot be created, CUDA reports that in the trainer.</summary>
    public string[] Prepare()
    {
        if (HasDriver && !File.Exists(Path.Combine(Folder, "nvidia-uvm")) && File.Exists(Helper))
        {
            using var helper = Process.Start(Helper, ["-u", "-c=0"]);
            if (!helper.WaitForExit(HelperMax))
            {
                throw new IOException($"{Helper} has not created {Folder}/nvidia-uvm in {HelperMax.TotalSeconds} s");
            }
        }

        return Directory.GetFiles(Folder, "nvidia*");
    }
}
