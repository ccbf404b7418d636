using System.Diagnostics;
using System.Globalization;

namespace FedActors.Cli.Tests;

public sealed class TrainerTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly WorkDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_trainer_ends_with_a_killed_run_in_the_middle_of_its_work()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Elsewhere a trainer that does not let go of Python's lock notices it later.");
        RequirePython();

        // sum() holds the global interpreter lock, so no other Python thread can run.
        File.WriteAllText(_directory["train.py"], """
            import array, os, fedactors
            for task in fedactors.tasks({"w": array.array("f", [0.0])}, predict=lambda x: [[0.5, 0.5]] * len(x)):
                with open("pid.new", "w") as file:
                    file.write(str(os.getpid()))
                os.rename("pid.new", "pid")
                sum(range(10 ** 13))
            """);
        File.WriteAllText(_directory["run.conf"], "model { kind = python, script = train.py }, data { source = blobs, centres = 1, blobs.classes = 2 }, run.cohort = 1, threads = 1");

        using (CliProcess.Start(_directory.Path, "run", "run.conf", "--out", "out"))
        {
            Assert.True(SpinWait.SpinUntil(() => File.Exists(_directory["pid"]), Patience), "The script was not asked to train.");
        }

        // Leaving the block has killed the run.
        int trainer = int.Parse(File.ReadAllText(_directory["pid"]), CultureInfo.InvariantCulture);
        Assert.True(SpinWait.SpinUntil(() => !Runs(trainer), Patience), "The trainer goes on without anybody to train for.");
    }

    [Fact]
    public void The_first_model_of_a_script_is_a_file()
    {
        RequirePython();
        File.WriteAllText(_directory["train.py"], """
            import array, fedactors
            for task in fedactors.tasks({"w": array.array("f", [0.25, 0.5])}, data=([[1.0]], [1])):
                pass
            """);
        File.WriteAllText(_directory["node.conf"], "model { kind = python, script = train.py }, data.source = none, node.seeds = [\"https://localhost:7443\"]");

        CliOutcome first = CliProcess.Run(_directory.Path, "model", "first", "node.conf", "--to", "first.safetensors");

        Assert.Equal((0, "", "first.safetensors: 2 parameters, w[2]\n"), (first.Code, first.Errors, first.Output));
        Assert.Contains("0.375", CliProcess.Run(_directory.Path, "model", "show", "first.safetensors").Output);
    }

    private static void RequirePython()
    {
        try
        {
            using Process python = Process.Start("python3", ["-c", ""]);
            python.WaitForExit();
        }
        catch (System.ComponentModel.Win32Exception)
        {
            Assert.Skip("There is no python3 here.");
        }
    }

    private static bool Runs(int id)
    {
        try
        {
            using Process process = Process.GetProcessById(id);
            return !process.HasExited;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }
}
