using System.Diagnostics;
using FedActors.Core.Clients;
using FedActors.Core.Safetensors;
using FedActors.Federation.Programs;
using FedActors.Federation.Tasks;
using FedActors.Federation.Tests.Tasks;
using FedActors.Hocon.Values;
using FedActors.Learning.Processes;
using FedActors.Learning.Sandbox;
using Shared;

namespace FedActors.Federation.Tests.Sandbox;

/// <summary>Tests the site's choices, and the runtimes and users with which the sandbox must work.</summary>
public sealed class SandboxChoiceTests
{
    private const string Loader = """
        import fedactors, torch
        model = torch.nn.Sequential(torch.nn.Linear(4, 3).requires_grad_(False), torch.nn.Linear(3, 2))
        rows = torch.utils.data.TensorDataset(torch.randn(40, 4), torch.randint(2, (40,)))
        for task in fedactors.tasks(model, data=torch.utils.data.DataLoader(rows, 8, shuffle=True, num_workers=2)):
            torch.manual_seed(task.round)
            for x, y in task.batches():
                task.backward(torch.nn.functional.cross_entropy(model(x), y))
                model[1].weight.data -= task.learning_rate * model[1].weight.grad
        """;

    [Fact]
    public void The_promises_also_hold_for_an_ordinary_user()
    {
        using var site = new ConfinedSite();
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "SandboxPromiseTests already runs as an ordinary user.");
        Assert.SkipUnless(File.Exists("/usr/bin/setpriv") && File.Exists("/usr/bin/python3"), "Needs setpriv and python3.");
        string tests = typeof(SandboxPromiseTests).Assembly.Location;
        string[] nobody = ["--reuid=65534", "--regid=65534", "--clear-groups", "env", "-i", "PATH=/usr/bin:/bin"];
        using Process access = Process.Start("setpriv", [.. nobody, "test", "-r", tests, "-a", "-x", OwnPrograms.Dotnet]);
        access.WaitForExit();
        Assert.SkipUnless(access.ExitCode == 0, "Other users cannot read this clone or its .NET.");

        string output = OwnAssembly.Said("setpriv",
        [
            .. nobody, "sh", "-c", """export HOME=$(mktemp -d); "$@" --results-directory "$HOME" 2>&1; rm -r "$HOME" """, "sh",
            OwnPrograms.Dotnet, tests, "--no-ansi", "--filter-class", typeof(SandboxPromiseTests).FullName!,
        ]);

        Assert.True(output.Contains("Passed!") && output.Contains("skipped: 0"), output);
    }

    [Fact]
    public void A_data_loader_with_workers_gives_the_same_update()
    {
        using var site = new ConfinedSite { Module = "torch", Settings = "data.source = none", Landlock = 1 };

        RequireSameUpdate(site, Loader).Rest!.Fetch();
    }

    [Fact]
    public void Layers_that_a_script_freezes_come_from_the_initial_model()
    {
        using var site = new ConfinedSite { Module = "torch", Settings = "data.source = none, seed = 5" };
        FederatedTask first = site.Start(Loader);
        site.Settings = "data.source = none, seed = 6, node.data-sets.second.csv.file = third.csv";
        site.FetchFirstModel = () =>
        {
            string path = site["listed/state/code/one/first.safetensors"];
            first.Rest!.Join(TensorFile.Of(first.InitialModel), first.Card.ToNotes(), everyName: false).Save(path);
            return new(path);
        };

        Assert.Equal(first.Rest!.FrozenDigest, site.Start(Loader).Rest!.FrozenDigest);
    }

    [Fact]
    public void A_wrapper_is_asked_to_end_before_it_is_killed()
    {
        using var site = new ConfinedSite { Settings = "trainer.sandbox { kind = wrapper, wrapper = [env] }" };
        FederatedTask task = site.Start(ConfinedSite.InFirstRound(
            $"signal.signal(15, lambda *_: exit(open('{site["asked"]}', 'w'))); pipe.write(7, None); time.sleep(20)"));

        ConfinedSite.Train(task);
        Assert.True(File.Exists(site["asked"]));
    }

    [Fact]
    public void A_TorchSharp_network_gives_the_same_update_and_claims_no_example_privacy()
    {
        using var site = new ConfinedSite
        {
            Settings = "model { kind = module, script = null, assembly = \"state/code/one/My.Networks.dll\", class = Small }",
            Landlock = 1,
        };
        File.Copy(OwnAssembly.Path, site["listed/state/code/one/My.Networks.dll"]);

        Assert.Contains("cannot verify", RequireSameUpdate(site, "").Processes!.Ready.ExamplePrivacyFlaw);
    }

    [Theory]
    [InlineData("flower")]
    [InlineData("nvflare")]
    public void An_adapted_client_gives_the_same_update(string name)
    {
        string client = AdaptedApps.Named(name);
        using var site = new ConfinedSite { Module = AdaptedApps.ModuleOf(client) };
        (string run, string own) = AdaptedApps.Write(site["listed/state/code/one"], client);
        site.Settings = $"data.source = none, {run}, {own}";

        RequireSameUpdate(site, "");
    }

    [Theory]
    [InlineData(6, 5, 5)]
    [InlineData(6, 9, 6)]
    [InlineData(2, 0, 0)]
    [InlineData(-38, 9, 0)]
    public void The_Landlock_version_is_the_latest_that_the_kernel_reports_and_accepts(int reported, int accepted, int used) =>
        Assert.Equal(used, LandlockRules.FindVersion(reported, version => version <= accepted));

    [Fact]
    public void A_TorchScript_file_needs_the_sandbox_too()
    {
        using var site = new ConfinedSite { Landlock = 0, Settings = "model.kind = torchscript" };

        Assert.Equal(TrainerFailure.Sandbox, site.FailureOf("").Kind);
    }

    [Fact]
    public void A_virtual_environment_in_the_kit_supplies_its_packages()
    {
        using var site = new ConfinedSite();
        string environment = site["listed/kit/venv"];
        OwnAssembly.Said(Python.With("venv"), "-m", "venv", "--without-pip", environment);
        File.WriteAllText($"{Directory.GetDirectories($"{environment}/lib")[0]}/site-packages/extra.py", "print('imported')");
        site.Settings = $"trainer.python = \"{environment}/bin/python\"";

        TrainerException ended = site.FailureOf($"import extra; open('{site["listed/kit/site.key"]}')");

        Assert.Equal("imported", ended.Output[0]);
        Assert.Contains("PermissionError", ended.Message);
    }

    [Theory]
    [InlineData(false, "installed-code = true", "PermissionError")]
    [InlineData(true, "kind = none", "text None None")]
    [InlineData(true, "kind = wrapper, wrapper = [env, \"CODE={code}\"]", "code/one None")]
    public void The_site_chooses_what_confines_code(bool isCarried, string choice, string expected)
    {
        using var site = new ConfinedSite { IsCarried = isCarried, Settings = $"trainer.sandbox {{ {choice} }}" };
        Environment.SetEnvironmentVariable("SANDBOX_TEST_PASSWORD", "word");

        Assert.Contains(expected, site.FailureOf(
            $"import os; print(open('{site["unlisted.txt"]}').read(), "
            + "os.getenv('CODE'), os.getenv('SANDBOX_TEST_PASSWORD'))").Message);
    }

    [Theory]
    [InlineData(0, "", "it needs Landlock")]
    [InlineData(1, "trainer.sandbox.files = [absent]", "does not exist")]
    [InlineData(1, "trainer.sandbox.files = [link]", "List only the data")]
    [InlineData(1, "trainer.sandbox { kind = wrapper, wrapper = [absent] }", "was not found")]
    public void Code_does_not_start_if_a_part_of_the_sandbox_is_missing(int landlock, string settings, string expected)
    {
        using var site = new ConfinedSite { Landlock = landlock, Settings = settings };

        TrainerException failure = site.FailureOf($"open('{site["ran"]}', 'w')");

        Assert.Equal(TrainerFailure.Sandbox, failure.Kind);
        Assert.Contains(expected, failure.Message);
        Assert.False(File.Exists(site["ran"]));
    }

    [Theory]
    [InlineData("kind = wrapper")]
    [InlineData("wrapper = [env]")]
    [InlineData("kind = none, files = [a]")]
    public void Contradictory_settings_are_refused(string choice) => Assert.Contains(
        "trainer.sandbox", Assert.Throws<HoconException>(() => Texts.Options($"trainer.sandbox {{ {choice} }}")).Message);

    [Fact]
    public void Scratch_folders_of_killed_nodes_are_removed_and_those_in_use_stay()
    {
        using var site = new ConfinedSite();
        using var used = new ScratchFolder(site[""], TimeProvider.System);
        string left = site["fedactors-scratch-left"];
        Directory.CreateDirectory($"{left}/a/b");
        File.CreateSymbolicLink($"{left}/a/link", site["listed"]);
        Array.ForEach([left, used.Path], path => Directory.SetLastWriteTimeUtc(path, DateTime.UnixEpoch));

        new ScratchFolder(site[""], TimeProvider.System).Dispose();

        Assert.Equal([used.Path], Directory.GetDirectories(site[""], "fedactors-*"));
        Assert.True(File.Exists(site["listed/data.txt"]));
    }

    private static FederatedTask RequireSameUpdate(ConfinedSite site, string script)
    {
        FederatedTask confined = site.Start(script);
        confined.Processes!.Failing = error => Assert.Fail(error.Details);
        site.IsCarried = false;
        (TrainingOutcome outcome, float[] update) = ConfinedSite.Train(confined);
        Assert.IsType<TrainingOutcome.Trained>(outcome);
        Assert.Contains(update, value => value != 0);
        Assert.Equal(ConfinedSite.Train(site.Start(script)).Update, update);
        return confined;
    }
}
