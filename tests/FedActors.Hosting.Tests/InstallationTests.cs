using System.Diagnostics;
using FedActors.Configuration.Options;
using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using Sdcb.SimdCodecs.Png;
using Shared;

namespace FedActors.Hosting.Tests;

/// <summary>Tests that the output of <c>./fedactors pack</c> works without a clone of the repository.</summary>
public sealed class InstallationTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-test-").FullName;

    private static string Cache => Environment.GetEnvironmentVariable("NUGET_PACKAGES")
        ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");

    private string Tool => Path.Combine(_directory, "tool", "fedactors");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task An_installed_tool_makes_kits_and_leads_and_a_program_from_the_template_joins()
    {
        string version = $"0.1.0-test{Environment.ProcessId}", packages = Path.Combine(_directory, "packages");
        foreach (string project in (string[])["src/FedActors.Cli", "packages/Hosting", "packages/Torch", "packages/Templates"])
        {
            await RunAsync("dotnet", "pack", "--no-build", "-c", BuiltProgram.Configuration, Path.Combine(Checkout.Root, project),
                "-o", packages, $"-p:PackageVersion={version}", "-nodeReuse:false", "--nologo");
        }

        Assert.All(Directory.GetFiles(packages), package => PackedNotices.RequireComplete(package, Cache));
        await RunAsync("dotnet", "tool", "install", "FedActors.Tool", "--version", version, "--tool-path", "tool", "--source", packages);
        Assert.Contains("accuracy", await RunAsync(Tool, "run", "hocon/scenarios/quickstart.conf", "--rounds", "2"), StringComparison.Ordinal);

        // The tool uses the same precompiled code as the clone, if the clone has any.
        byte[] built = File.ReadAllBytes(BuiltProgram.PathOf("FedActors.Node"));
        string[] installed =
            Directory.GetFiles(Path.Combine(_directory, "tool"), "FedActors.Node.*", SearchOption.AllDirectories);
        string manifest = installed.Single(file => file.EndsWith(".deps.json", StringComparison.Ordinal));
        string same = installed.Single(file => File.ReadAllBytes(file).SequenceEqual(built));
        Assert.Contains(
            $"\"{Path.GetRelativePath(Path.GetDirectoryName(manifest)!, same)}\"", File.ReadAllText(manifest),
            StringComparison.Ordinal);

        string address = $"https://localhost:{FreePorts.Take()}";
        File.WriteAllText(Path.Combine(_directory, "run.conf"), """
            name = trial, run { rounds = 100000, cohort = 1, members-min = 1, uploads-min = 1 }
            model.kind = softmax, data { source = blobs, blobs { features = 2, classes = 2, examples = 40, test-examples = 10 } }
            """);
        await RunAsync(Tool, "provision", "init", "ca", "--federation", "clinics");
        await RunAsync(Tool, "provision", "issue", "--ca", "ca", "--role", "seed", "--name", "seed-1", "--host", "localhost", "--run", "run.conf", "--to", "kits/seed-1");
        await RunAsync("dotnet", "new", "install", Path.Combine(packages, $"FedActors.Templates.{version}.nupkg"));
        await RunAsync("dotnet", "new", "fedactors-node", "-o", "Clinic");
        await RunAsync(Tool, "provision", "issue", "--ca", "ca", "--role", "node", "--name", "clinic", "--seed", address, "--run", "run.conf", "--to", "Clinic/kit");
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(Path.Combine(_directory, "Clinic/kit/state")).FullName, "private.json"), "{}");
        await RunAsync("dotnet", "publish", "Clinic", "-o", "published", "-nodeReuse:false", "--nologo", "--source", packages);
        Assert.False(Directory.Exists(Path.Combine(_directory, "published/kit")));
        string[] modules = ["fedactors.py", .. PythonFiles(Path.Combine(Checkout.Root, "python")).Where(name => name.StartsWith("fedactors/"))];
        Assert.Equal(modules, PythonFiles(Path.Combine(_directory, "published/python")));
        Assert.Equal(modules, PythonFiles(Directory.GetDirectories(Path.Combine(_directory, "tool"), "python", SearchOption.AllDirectories).Single()));
        Assert.Contains("/kit/", File.ReadAllLines(Path.Combine(_directory, "Clinic/.gitignore")));

        string refused = await RunAsync(3, "dotnet", "published/Clinic.dll", "--FedActors:Kit", "nowhere", "--Urls", "http://127.0.0.1:0");
        Assert.Contains("nowhere (node.conf is missing); create one with fedactors provision issue", refused, StringComparison.Ordinal);
        Assert.DoesNotContain("Exception", refused, StringComparison.Ordinal);

        using Process seed = Start(Tool, "seed", "--kit", "kits/seed-1", "--listen", $"127.0.0.1:{new Uri(address).Port}", "--set", $"seed-node.advertise=\"{address}\"", "--with-parent");
        using Process clinic = Start("dotnet", "published/Clinic.dll", "--FedActors:Kit", "Clinic/kit", "--Urls", "http://127.0.0.1:0");
        try
        {
            await SaysAsync(clinic, "; counted");
        }
        finally
        {
            clinic.Kill();
            seed.Kill();
        }

        await FollowTheAkkaTutorialAsync(packages);
        await TrainTheNetworkTemplateAsync(packages);
    }

    /// <summary>Part of the test above, because packing and installing a second time would be slow.</summary>
    private async Task FollowTheAkkaTutorialAsync(string packages)
    {
        string page = File.ReadAllText($"{Checkout.Root}/docs/tutorials/akka-dotnet.md");
        string output = await FollowAsync(Tutorial.Script(page), packages);

        Tutorial.Check(page, output);
        Assert.Equal(2, output.Split('\n').Count(line => line.EndsWith(" has 12 free beds", StringComparison.Ordinal)));
        Assert.Contains("round 5 committed ", output, StringComparison.Ordinal);
    }

    /// <summary>Follows the manual from image folders to a prediction, by the printed command and in C#.</summary>
    private async Task TrainTheNetworkTemplateAsync(string packages)
    {
        try
        {
            // The isolated commands below take libtorch from the package cache.
            new LibtorchPackages(LibtorchFolders.Platform, TrainingDevice.Cpu).Fetch(_ => { });
        }
        catch (LibtorchUnavailableException error)
        {
            Assert.Skip($"Only the network template was not tried: {error.Message}");
        }

        var random = new Random(1);
        for (int i = 0; i <= 240; i++)
        {
            bool isUpright = i % 2 == 0;
            string file = $"{_directory}/tutorial/{(i == 240 ? "new" : $"images/{"abc"[i % 3]}/{(isUpright ? "upright" : "level")}/{i}")}.png";
            byte[] stripes = [.. Enumerable.Range(0, 8 * 8 * 3)
                .Select(at => (byte)(random.Next(100) + (at / (isUpright ? 3 : 24) % 2 * 150)))];
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllBytes(file, PngWriter.EncodeRgb8(stripes, 8, 8, new PngWriteOptions()));
        }

        string output = await FollowAsync(Tutorial.Commands(File.ReadAllText($"{Checkout.Root}/docs/TORCHSHARP.md"))
            .Replace("--to federation", "--to federation --set run.rounds=6"), packages);
        string predict = output.Split("Use it: ")[1].Split('\n')[0], model = predict.Split("--model ")[1].Split(' ')[0];
        output = await FollowAsync($"{predict.Replace("IMAGE", "new.png")}\ndotnet Shapes/out/Shapes.dll {model} new.png\n"
            + "fedactors run Shapes/own-data.conf --rounds 1", packages);

        Assert.All(["new.png,upright,", "new.png: upright", "confidence"], text => Assert.Contains(text, output));
    }

    private Task<string> FollowAsync(string commands, string packages)
    {
        ProcessStartInfo start = Isolated("dotnet", []);
        start.WorkingDirectory = Directory.CreateDirectory(Path.Combine(_directory, "tutorial")).FullName;
        start.Environment["PATH"] = $"{Path.GetDirectoryName(Tool)}:{start.Environment["PATH"]}";
        start.Environment["RestoreSources"] = packages;
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";
        start.Environment[LibtorchFolders.Variable] = Path.Combine(_directory, "trainer");
        return Tutorial.RunAsync(commands, start);
    }

    private static IEnumerable<string> PythonFiles(string folder) => Directory.GetFiles(folder, "*.py", SearchOption.AllDirectories)
        .Select(file => Path.GetRelativePath(folder, file).Replace('\\', '/')).Order(StringComparer.Ordinal);

    private static async Task SaysAsync(Process process, string wanted)
    {
        using var patience = new CancellationTokenSource(Patience);
        var said = new List<string>();
        while (await process.StandardOutput.ReadLineAsync(patience.Token) is { } line)
        {
            said.Add(line);
            if (line.Contains(wanted, StringComparison.Ordinal))
            {
                return;
            }
        }

        Assert.Fail($"It has ended without '{wanted}':\n{string.Join('\n', said)}\n{await process.StandardError.ReadToEndAsync(patience.Token)}");
    }

    private Task<string> RunAsync(string program, params string[] arguments) => RunAsync(0, program, arguments);

    private async Task<string> RunAsync(int code, string program, params string[] arguments)
    {
        using var patience = new CancellationTokenSource(Patience);
        using Process process = Start(program, arguments);
        Task<string> errors = process.StandardError.ReadToEndAsync(patience.Token);
        string said = await process.StandardOutput.ReadToEndAsync(patience.Token);
        await process.WaitForExitAsync(patience.Token);
        Assert.True(process.ExitCode == code, $"{Path.GetFileName(program)} {string.Join(' ', arguments)} ended with code {process.ExitCode}:\n{said}\n{await errors}");
        return said;
    }

    private Process Start(string program, params string[] arguments) => Process.Start(Isolated(program, arguments))!;

    private ProcessStartInfo Isolated(string program, string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = _directory, RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true };

        // Templates and FedActors packages are installed in this directory. Third-party packages come from the existing cache.
        start.Environment["DOTNET_CLI_HOME"] = _directory;
        start.Environment["NUGET_FALLBACK_PACKAGES"] = Cache;
        if (program != "dotnet" || arguments is not ["pack", ..])
        {
            start.Environment["NUGET_PACKAGES"] = Path.Combine(_directory, "cache");
        }

        return start;
    }
}
