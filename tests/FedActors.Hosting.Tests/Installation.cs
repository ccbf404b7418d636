using System.Diagnostics;
using FedActors.Configuration.Options;
using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using Shared;

namespace FedActors.Hosting.Tests;

/// <summary>The output of <c>./fedactors pack</c> and the installed tool, in a folder that knows nothing of the clone.</summary>
public sealed class Installation : IAsyncLifetime
{
    public static TimeSpan Patience { get; } = TimeSpan.FromMinutes(3);

    public static string Version { get; } = $"0.1.0-test{Environment.ProcessId}";

    public static string Cache => Environment.GetEnvironmentVariable("NUGET_PACKAGES")
        ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");

    public string Folder { get; } = Directory.CreateTempSubdirectory("fedactors-test-").FullName;

    public string Packages => Path.Combine(Folder, "packages");

    public string Tool => Path.Combine(Folder, "tool", "fedactors");

    /// <summary>The isolated commands take libtorch from the package cache.</summary>
    public static void RequireLibtorch()
    {
        try
        {
            new LibtorchPackages(LibtorchFolders.Platform, TrainingDevice.Cpu).Fetch(_ => { });
        }
        catch (LibtorchUnavailableException error)
        {
            Assert.Skip(error.Message);
        }
    }

    public async ValueTask InitializeAsync()
    {
        string[] projects =
            ["src/FedActors.Cli", "packages/Prediction", "packages/Hosting", "packages/Torch", "packages/Templates"];
        foreach (string project in projects)
        {
            await RunAsync("dotnet", "pack", "--no-build", "-c", BuiltProgram.Configuration, Path.Combine(Checkout.Root, project),
                "-o", Packages, $"-p:PackageVersion={Version}", "-nodeReuse:false", "--nologo");
        }

        await RunAsync(
            "dotnet", "tool", "install", "FedActors.Tool", "--version", Version, "--tool-path", "tool", "--source", Packages);
    }

    public ValueTask DisposeAsync()
    {
        Directory.Delete(Folder, recursive: true);
        return ValueTask.CompletedTask;
    }

    /// <summary>Runs bash commands in a subfolder, with the tool on the PATH.</summary>
    public Task<string> FollowAsync(string commands, string subfolder = "tutorial", int secondsMax = 400)
    {
        ProcessStartInfo start = Isolated("dotnet", []);
        start.WorkingDirectory = Directory.CreateDirectory(Path.Combine(Folder, subfolder)).FullName;
        start.Environment["PATH"] = $"{Path.GetDirectoryName(Tool)}:{start.Environment["PATH"]}";
        start.Environment["RestoreSources"] = Packages;
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";
        start.Environment[LibtorchFolders.Variable] = Path.Combine(Folder, "trainer");
        return Tutorial.RunAsync(commands, start, secondsMax);
    }

    public Task<string> RunAsync(string program, params string[] arguments) => RunAsync(0, program, arguments);

    public async Task<string> RunAsync(int code, string program, params string[] arguments)
    {
        using var patience = new CancellationTokenSource(Patience);
        using Process process = Start(program, arguments);
        Task<string> errors = process.StandardError.ReadToEndAsync(patience.Token);
        string said = await process.StandardOutput.ReadToEndAsync(patience.Token);
        await process.WaitForExitAsync(patience.Token);
        Assert.True(process.ExitCode == code, $"{Path.GetFileName(program)} {string.Join(' ', arguments)} ended with code {process.ExitCode}:\n{said}\n{await errors}");
        return said;
    }

    public Process Start(string program, params string[] arguments) => Process.Start(Isolated(program, arguments))!;

    private ProcessStartInfo Isolated(string program, string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = Folder, RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true };

        // Templates and FedActors packages are installed in this directory. Third-party packages come from the existing cache.
        start.Environment["DOTNET_CLI_HOME"] = Folder;
        start.Environment["NUGET_FALLBACK_PACKAGES"] = Cache;
        if (program != "dotnet" || arguments is not ["pack", ..])
        {
            start.Environment["NUGET_PACKAGES"] = Path.Combine(Folder, "cache");
        }

        return start;
    }
}
