using System.Diagnostics;
using FedActors.Configuration.Options;
using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using Shared;

namespace FedActors.Hosting.Tests;

/// <summary>The output of <c>./fedactors pack</c> and the installed tool, in a folder that knows nothing of the clone.</summary>
public sealed class Installation : IAsyncLifetime
{
    // Fetching runs `dotnet restore`, which takes seconds even if the packages are in the cache.
    private static readonly Lazy<IReadOnlyList<string>> Libtorch =
        new(() => new LibtorchPackages(LibtorchFolders.Platform, TrainingDevice.Cpu).Fetch(_ => { }));

    private readonly CompilerServer _compiler = new();
    private readonly WorkerPool _workers = new();

    public static TimeSpan Patience { get; } = TimeSpan.FromMinutes(3);

    public static string Version { get; } = $"0.1.0-test{Environment.ProcessId}";

    public static string Cache => Environment.GetEnvironmentVariable("NUGET_PACKAGES")
        ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");

    public string Folder { get; } = Directory.CreateTempSubdirectory("fedactors-test-").FullName;

    public string Packages => Path.Combine(Folder, "packages");

    public string Tool => Path.Combine(Folder, "tool", "fedactors");

    /// <summary>The folder of a launcher that runs the installed tool in reused processes.</summary>
    private string LauncherFolder => Path.Combine(Folder, "launcher");

    /// <summary>The isolated commands take libtorch from the package cache.</summary>
    public static void RequireLibtorch()
    {
        try
        {
            _ = Libtorch.Value;
        }
        catch (LibtorchUnavailableException error)
        {
            Assert.Skip(error.Message);
        }
    }

    public async ValueTask InitializeAsync()
    {
        // One process packs them all, so that it loads the SDK and evaluates the projects only once.
        string[] folders =
            ["src/FedActors.Cli", "packages/Prediction", "packages/Hosting", "packages/Torch", "packages/Templates"];
        string projects = string.Join(';', folders.Select(folder => $"{Checkout.Root}/{folder}/{Path.GetFileName(folder)}.csproj"));
        string all = Path.Combine(Directory.CreateDirectory(Path.Combine(Folder, "pack")).FullName, "All.proj");
        File.WriteAllText(all, $"""<Project><Target Name="Pack"><MSBuild Projects="{projects}" Targets="Pack" /></Target></Project>""");
        await RunAsync("dotnet", "pack", "--no-build", "-c", BuiltProgram.Configuration, all,
            "-o", Packages, $"-p:PackageVersion={Version}", "-maxCpuCount:1", "--nologo");
        await RunAsync(
            "dotnet", "tool", "install", "FedActors.Tool", "--version", Version, "--tool-path", "tool", "--source", Packages);

        string launcher = Path.Combine(Directory.CreateDirectory(LauncherFolder).FullName, "fedactors");
        File.WriteAllText(launcher, $"#!/usr/bin/env bash\n{_workers.Assignments} exec '{Tool}' \"$@\"\n");
        await RunAsync("chmod", "+x", launcher);
    }

    public ValueTask DisposeAsync()
    {
        _workers.Dispose();
        _compiler.Dispose();
        Directory.Delete(Folder, recursive: true);
        return ValueTask.CompletedTask;
    }

    /// <summary>Runs bash commands in a subfolder, with the tool on the PATH.</summary>
    public Task<string> FollowAsync(string commands, string subfolder = "tutorial", int secondsMax = 400)
    {
        ProcessStartInfo start = Isolated("dotnet", []);
        start.WorkingDirectory = Directory.CreateDirectory(Path.Combine(Folder, subfolder)).FullName;
        start.Environment["PATH"] = $"{LauncherFolder}:{start.Environment["PATH"]}";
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

        _compiler.OfferTo(start);
        return start;
    }
}
