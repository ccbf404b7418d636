using FedActors.Configuration.Options;
using FedActors.Federation.Programs;
using FedActors.Learning.Sandbox;

namespace FedActors.Federation.Tests.Sandbox;

/// <summary>What a machine without a GPU can show. Ordinary files stand for the devices, and a script for the helper.</summary>
public sealed class GpuPathTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("fedactors-devices-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void The_device_that_CUDA_creates_on_first_use_exists_before_the_sandbox_and_only_with_a_driver()
    {
        if (!OperatingSystem.IsLinux())
        {
            Assert.Skip("the sandbox needs Linux");
            return;
        }

        var devices = new GpuDevices(_folder, $"{_folder}/helper");
        File.WriteAllText(devices.Helper, $"#!/bin/sh\necho \"$@\" >> {_folder}/nvidia-uvm\n");
        File.SetUnixFileMode(devices.Helper, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        Assert.Empty(devices.Prepare());

        File.WriteAllText($"{_folder}/nvidiactl", "");

        Assert.Equal(["nvidia-uvm", "nvidiactl"], devices.Prepare().Select(Path.GetFileName).Order(StringComparer.Ordinal));
        Assert.Equal(2, devices.Prepare().Length);
        Assert.Equal(["-u -c=0"], File.ReadAllLines($"{_folder}/nvidia-uvm"));
    }

    [Fact]
    public void An_installation_can_be_tried_in_the_sandbox()
    {
        var sandbox = new SandboxOptions();
        Assert.SkipWhen(sandbox.MissingFeature() is not null, "this machine has no built-in sandbox");
        string home = TorchProgram.FindLibraries()!;

        Assert.Equal(TorchProgram.Try(home, TrainingDevice.Cpu), TorchProgram.Try(home, TrainingDevice.Auto, sandbox));
    }
}
