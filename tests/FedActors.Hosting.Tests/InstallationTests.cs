using System.Diagnostics;
using Sdcb.SimdCodecs.Png;
using Shared;

namespace FedActors.Hosting.Tests;

/// <summary>Tests that the output of <c>./fedactors pack</c> works without a clone of the repository.</summary>
public sealed class InstallationTests(Installation installed) : IClassFixture<Installation>
{
    private readonly string _directory = installed.Folder;

    private string Tool => installed.Tool;

    [Fact]
    public async Task An_installed_tool_makes_kits_and_leads_and_a_program_from_the_template_joins()
    {
        string version = Installation.Version, packages = installed.Packages;
        Assert.All(Directory.GetFiles(packages), package => PackedNotices.RequireComplete(package, Installation.Cache));
        Assert.Contains("accuracy", await installed.RunAsync(Tool, "run", "hocon/scenarios/quickstart.conf", "--rounds", "2"), StringComparison.Ordinal);

        // The tool uses the same precompiled code as the clone, if the clone has any.
        byte[] built = File.ReadAllBytes(BuiltProgram.PathOf("FedActors.Node"));
        string[] files =
            Directory.GetFiles(Path.Combine(_directory, "tool"), "FedActors.Node.*", SearchOption.AllDirectories);
        string manifest = files.Single(file => file.EndsWith(".deps.json", StringComparison.Ordinal));
        string same = files.Single(file => File.ReadAllBytes(file).SequenceEqual(built));
        Assert.Contains(
            $"\"{Path.GetRelativePath(Path.GetDirectoryName(manifest)!, same)}\"", File.ReadAllText(manifest),
            StringComparison.Ordinal);

        string address = $"https://localhost:{FreePorts.Take()}";
        File.WriteAllText(Path.Combine(_directory, "run.conf"), """
            name = trial, run { rounds = 100000, cohort = 1, members-min = 1, uploads-min = 1 }
            model.kind = softmax, data { source = blobs, blobs { features = 2, classes = 2, examples = 40, test-examples = 10 } }
            """);
        await installed.RunAsync(Tool, "provision", "init", "ca", "--federation", "clinics");
        await installed.RunAsync(Tool, "provision", "issue", "--ca", "ca", "--role", "seed", "--name", "seed-1", "--host", "localhost", "--run", "run.conf", "--to", "kits/seed-1");
        await installed.RunAsync("dotnet", "new", "install", Path.Combine(packages, $"FedActors.Templates.{version}.nupkg"));
        await installed.RunAsync("dotnet", "new", "fedactors-node", "-o", "Clinic");
        await installed.RunAsync(Tool, "provision", "issue", "--ca", "ca", "--role", "node", "--name", "clinic", "--seed", address, "--run", "run.conf", "--to", "Clinic/kit");
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(Path.Combine(_directory, "Clinic/kit/state")).FullName, "private.json"), "{}");
        await installed.RunAsync("dotnet", "publish", "Clinic", "-o", "published", "-nodeReuse:false", "--nologo", "--source", packages);
        Assert.False(Directory.Exists(Path.Combine(_directory, "published/kit")));
        string[] modules = ["fedactors.py", .. PythonFiles(Path.Combine(Checkout.Root, "python")).Where(name => name.StartsWith("fedactors/"))];
        Assert.Equal(modules, PythonFiles(Path.Combine(_directory, "published/python")));
        Assert.Equal(modules, PythonFiles(Directory.GetDirectories(Path.Combine(_directory, "tool"), "python", SearchOption.AllDirectories).Single()));
        Assert.Contains("/kit/", File.ReadAllLines(Path.Combine(_directory, "Clinic/.gitignore")));

        string refused = await installed.RunAsync(3, "dotnet", "published/Clinic.dll", "--FedActors:Kit", "nowhere", "--Urls", "http://127.0.0.1:0");
        Assert.Contains("nowhere (node.conf is missing); create one with fedactors provision issue", refused, StringComparison.Ordinal);
        Assert.DoesNotContain("Exception", refused, StringComparison.Ordinal);

        using Process seed = installed.Start(Tool, "seed", "--kit", "kits/seed-1", "--listen", $"127.0.0.1:{new Uri(address).Port}", "--set", $"seed-node.advertise=\"{address}\"", "--with-parent");
        using Process clinic = installed.Start("dotnet", "published/Clinic.dll", "--FedActors:Kit", "Clinic/kit", "--Urls", "http://127.0.0.1:0");
        try
        {
            await SaysAsync(clinic, "; counted");
        }
        finally
        {
            clinic.Kill();
            seed.Kill();
        }

        await FollowTheAkkaTutorialAsync();
        await TrainTheNetworkTemplateAsync();
    }

    /// <summary>scripts/test-platforms runs this with an emulated Arm64 node.</summary>
    [Fact]
    public async Task Programs_in_other_cultures_and_a_node_behind_Squid_compute_what_ordinary_nodes_compute()
    {
        Assert.SkipWhen(SquidProcess.Program is null, "Squid is not installed.");
        using var squid = new SquidProcess();

        await RunScriptAsync("unlike-sites", $"{FreePorts.Take()} {FreePorts.Take()} '{squid.AddressWith(SquidProcess.Login)}'");

        Assert.True(squid.HasTunnelled);
    }

    [Fact]
    public async Task A_published_strategy_and_network_keep_their_own_packages_files_and_settings_on_a_cluster()
    {
        Installation.RequireLibtorch();

        await RunScriptAsync("own-code", $"{FreePorts.Take()}");
    }

    [Fact]
    public async Task The_same_job_and_loop_train_on_a_cluster()
    {
        Installation.RequireLibtorch();

        await RunScriptAsync("own-loop", $"{FreePorts.Take()} {FreePorts.Take()}");
    }

    [Fact]
    public async Task Each_hospital_of_a_cluster_ends_with_a_U_Net_for_its_scanner()
    {
        Installation.RequireLibtorch();

        await RunScriptAsync("segmentation", $"{FreePorts.Take()}");
    }

    [Fact]
    public async Task The_library_s_samples_do_what_their_page_shows()
    {
        Installation.RequireLibtorch();
        string samples = Path.Combine(Checkout.Root, "samples", "Library");
        string page = File.ReadAllText(Path.Combine(samples, "README.md"))
            .Replace("5081", $"{FreePorts.Take()}", StringComparison.Ordinal)
            .Replace("5082", $"{FreePorts.Take()}", StringComparison.Ordinal);

        string output =
            await installed.FollowAsync($"cp -r '{samples}/.' .\n{Tutorial.Script(page)}", "library", secondsMax: 1200);

        Tutorial.Check(page, output);
    }

    [Fact]
    public async Task A_program_with_only_the_prediction_package_serves_every_table_model()
    {
        var federation = new LocalFederation(Library.Patient.DrawSites());
        string[] columns = ["Age", "Cost"];
        Job[] jobs =
        [
            Job.Classify("Outcome", ModelType.Dense).With("data.columns", columns) with { Rounds = 20 },
            Job.Classify("Outcome", ModelType.Trees).With("data.columns", columns) with { Rounds = 20 },
            Job.Glm("Cost ~ log(Age)", GlmFamily.Gaussian),
        ];
        string folder = Directory.CreateDirectory(Path.Combine(installed.Folder, "serving")).FullName;
        List<string> expected = [];
        foreach ((int number, Job job) in jobs.Index())
        {
            FederatedModel model = (await federation.RunAsync(job, TestContext.Current.CancellationToken)).Model;
            model.Save(Path.Combine(folder, $"{number}.safetensors"));
            expected.Add($"{model.Predict(new { Age = 80, Cost = 1100.5 })}");
        }

        File.WriteAllText(Path.Combine(folder, "serve.cs"), $$"""
            #:package FedActors.Prediction@{{Installation.Version}}
            #:property PublishAot=false
            for (int number = 0; number < 3; number++)
                Console.WriteLine(FedActors.FederatedModel.Load($"{number}.safetensors").Predict(new { Age = 80, Cost = 1100.5 }));
            Console.WriteLine(string.Join(' ', Directory.GetFiles(AppContext.BaseDirectory, "*", SearchOption.AllDirectories).Select(Path.GetFileName)));
            Console.WriteLine(AppContext.GetData("APP_CONTEXT_DEPS_FILES"));
            """);

        string output = await installed.FollowAsync("dotnet run serve.cs", "serving");

        Assert.StartsWith(string.Join('\n', expected), output);
        Assert.DoesNotMatch("Akka|AspNetCore|[Tt]orch", output);
    }

    private Task<string> RunScriptAsync(string name, string arguments) => installed.FollowAsync(
        $"bash '{Checkout.Root}/tests/Foreign/{name}' {Installation.Version} {arguments}", name, secondsMax: 1800);

    /// <summary>Part of the first test, which has installed the templates.</summary>
    private async Task FollowTheAkkaTutorialAsync()
    {
        string page = File.ReadAllText($"{Checkout.Root}/docs/tutorials/akka-dotnet.md");
        string output = await installed.FollowAsync(Tutorial.Script(page));

        Tutorial.Check(page, output);
        Assert.Equal(2, output.Split('\n').Count(line => line.EndsWith(" has 12 free beds", StringComparison.Ordinal)));
        Assert.Contains("round 5 committed ", output, StringComparison.Ordinal);
    }

    /// <summary>Follows the manual from image folders to a prediction, by the printed command and in C#.</summary>
    private async Task TrainTheNetworkTemplateAsync()
    {
        Installation.RequireLibtorch();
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

        string page = File.ReadAllText($"{Checkout.Root}/docs/reference/deep-networks.md");
        string output = await installed.FollowAsync(Tutorial.Commands(page)
            .Replace("--to federation", "--to federation --set run.rounds=6"));
        string predict = output.Split("Use it: ")[1].Split('\n')[0], model = predict.Split("--model ")[1].Split(' ')[0];
        output = await installed.FollowAsync($"{predict.Replace("IMAGE", "new.png")}\ndotnet Shapes/out/Shapes.dll {model} new.png\n"
            + "fedactors run Shapes/own-data.conf --rounds 1");

        Assert.All(["new.png,upright,", "new.png: upright", "confidence"], text => Assert.Contains(text, output));
    }

    private static IEnumerable<string> PythonFiles(string folder) => Directory.GetFiles(folder, "*.py", SearchOption.AllDirectories)
        .Select(file => Path.GetRelativePath(folder, file).Replace('\\', '/')).Order(StringComparer.Ordinal);

    private static async Task SaysAsync(Process process, string wanted)
    {
        using var patience = new CancellationTokenSource(Installation.Patience);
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
}
