using FedActors.Learning.Processes;
using FedActors.Learning.Sandbox;

namespace FedActors.Cli.Commands;

/// <summary><c>fedactors install-trainer</c>: installs libtorch for this platform, and checks that it works.</summary>
internal static class InstallTrainerCommand
{
    public static Command Build()
    {
        Option<string?> device =
            Options.Text("--device", "DEVICE", "cpu, cuda or mps. Default: the installed one, or else cpu, which takes 0.5 GB.");
        Option<string?> source =
            Options.Text("--packages", "DIR", "Take the packages from this folder instead of fetching them.");
        Option<string?> to = Options.Text("--to", "DIR", "The installation folder. Default: "
            + $"{LibtorchFolders.Variable}, or else fedactors/trainer in the user's data directory.");
        Option<string?> download =
            Options.Text("--download", "DIR", "Only save the packages in this folder, for an offline site.");
        Option<string?> platform = Options.Text("--platform", "RID", "With --download: the site's platform, such as win-x64.");
        device.AcceptOnlyFromAmong("cpu", "cuda", "mps");
        return new DocumentedCommand(
            "install-trainer", "Install libtorch, which trains cnn, resnet18, lstm and your own networks.",
            "fedactors install-trainer", "fedactors install-trainer --download usb --platform win-x64",
            "fedactors install-trainer --packages usb")
        {
            device, source, to, download, platform,
        }.Does(parsed =>
        {
            string? folder = parsed.GetValue(download);
            if ((folder is null ? parsed.GetValue(platform) : parsed.GetValue(source) ?? parsed.GetValue(to)) is not null)
            {
                throw new UsageException(
                    folder is null ? "--platform needs --download, because an installation is for this machine."
                    : "--download installs nothing. Remove --packages and --to.");
            }

            string home = Path.GetFullPath(parsed.GetValue(to) ?? LibtorchFolders.Default);
            TrainingDevice usual =
                folder is null ? LibtorchInstaller.FindInstalledDevice(home, LibtorchFolders.Platform) : TrainingDevice.Cpu;
            TrainingDevice chosen =
                parsed.GetValue(device) is { } named ? Enum.Parse<TrainingDevice>(named, ignoreCase: true) : usual;
            var packages = new LibtorchPackages(parsed.GetValue(platform) ?? LibtorchFolders.Platform, chosen);
            if (folder is null)
            {
                Install(packages, chosen, parsed.GetValue(source), home);
            }
            else
            {
                Download(packages, chosen, folder);
            }
        });
    }

    private static void Install(LibtorchPackages packages, TrainingDevice device, string? source, string home)
    {
        LibtorchInstaller.Install(packages, source, home, Console.Error.WriteLine);
        TorchProgram.CopyTo(home);
        Console.WriteLine($"The trainer in {home} works: {TorchProgram.Try(home, device)}.");
        TryInSandbox(home, device);
        if (TorchProgram.FindLibraries(installs: false) != home)
        {
            Console.WriteLine($"To use it, set the environment variable {LibtorchFolders.Variable} to that folder.");
        }
    }

    /// <summary>A failure is only a warning, because a site may have a wrapper, or run only code that it has installed.</summary>
    private static void TryInSandbox(string home, TrainingDevice device)
    {
        var sandbox = new SandboxOptions();
        if (sandbox.MissingFeature() is { } missing)
        {
            Console.WriteLine($"It was not tried in the built-in sandbox, because {missing}.");
            return;
        }

        try
        {
            Console.WriteLine($"It also works in the built-in sandbox: {TorchProgram.Try(home, device, sandbox)}.");
        }
        catch (MalformedInputException error)
        {
            Terminal.Errors.Warn("the trainer fails in the built-in sandbox, so the networks that runs bring will fail too. Set "
                + $"trainer.sandbox.files or trainer.sandbox.wrapper (docs/reference/site-code.md#the-sandbox). {error.Message}");
        }
    }

    private static void Download(LibtorchPackages packages, TrainingDevice device, string folder)
    {
        Directory.CreateDirectory(folder);
        foreach (string file in packages.Fetch(Console.Error.WriteLine))
        {
            // The site cannot fetch a replacement, so damage must be found here.
            PackageArchive.Extract(file, _ => Stream.Null);
            ResultFiles.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        }

        Console.WriteLine($"Saved {packages}. At the site, run: "
            + CommandText.Of("install-trainer", "--packages", folder, "--device", SettingType.Kebab(device)));
    }
}
