using System.Diagnostics;
using System.Text.RegularExpressions;
using FedActors.Cli.Failures;

namespace FedActors.Promises.Tests;

/// <summary>Tests the demo as a user starts it, both to completion and killed midway.</summary>
public sealed class DemoTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-demo-test-").FullName;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task The_demo_tells_the_story_of_the_readme_and_leaves_a_model_a_report_and_no_process()
    {
        using WatchedProcess demo = Start();
        string link = AwaitDashboard(demo).Split(' ')[1];
        using var browser = new HttpClient(new HttpClientHandler { UseProxy = false });
        Assert.Contains("<html", await browser.GetStringAsync(link, Cancellation), StringComparison.Ordinal);
        Assert.Equal((0, ""), (demo.AwaitExit(), demo.Errors));
        string output = demo.Output;

        string shown = File.ReadAllText(Repository.Locate("README.md")).Split("```text varies\n")[1].Split("```")[0];
        Assert.Empty(new ShownOutput(shown, FiguresVary: true).LinesMissingFrom(output));
        Assert.Contains("The federation says 8", output, StringComparison.Ordinal);
        Assert.DoesNotContain('\u001b', output);

        // `predict` confirms the table's figure from the files alone.
        string accuracy = Regex.Match(output, @"the federation .* (\S+ %)").Groups[1].Value;
        string run = Path.Combine(_directory, "runs/demo");
        var scored = Command.Run("predict", "--model", run, "--data", $"{run}/images/test", "--to", Scratch.CreatePath("read.csv"));
        Assert.Contains($"accuracy {accuracy}", scored.Output + scored.Errors, StringComparison.Ordinal);
        string report = File.ReadAllText(Path.Combine(_directory, "runs/demo/report/index.html"));
        Assert.Matches("(?s)id=\"timeline\".*island.*What happened", report);
        Assert.Empty(Leftovers());
    }

    [Fact]
    public void A_seed_node_that_dies_by_itself_fails_the_demo_with_its_last_lines()
    {
        using WatchedProcess demo = Start();
        AwaitDashboard(demo);
        Process.GetProcessById(Assert.Single(
            ChildrenOf(demo, 5), child => CommandOf(child).Contains("FedActors.Seed.dll", StringComparison.Ordinal))).Kill();

        Assert.Equal(1, demo.AwaitExit());
        Assert.Matches("(?s)seed-1 exited with code 137.*\"event\":", demo.Errors);
        Assert.DoesNotContain("Next:", demo.Output, StringComparison.Ordinal);
        Assert.Empty(Leftovers());
    }

    [Fact]
    public void Ctrl_C_leaves_no_process_and_no_key()
    {
        using WatchedProcess demo = Start();
        int[] children = ChildrenOf(demo, 5);
        Assert.NotEmpty(Leftovers());

        // A terminal sends the signal to the children too.
        Array.ForEach([.. children, demo.Id], process => Signals.Send(process, ProcessSignal.Interrupt));
        Assert.Equal(ExitCode.Interrupted, demo.AwaitExit());
        Assert.Empty(Leftovers());
    }

    [Fact]
    public void Whatever_the_demo_has_started_dies_with_it()
    {
        using WatchedProcess demo = Start();
        IReadOnlyList<int> children = ChildrenOf(demo, 5);
        demo.Kill();
        Assert.All(children,
            child => WaitFor($"process {child} to end with the demo", () => CommandOf(child) == ""));
    }

    private WatchedProcess Start() =>
        new(new ProcessStartInfo("dotnet", [BuiltProgram.PathOf("FedActors.Cli"), "demo", "--no-browser"])
        {
            WorkingDirectory = _directory,
            Environment = { ["TMPDIR"] = _directory },
        });

    /// <summary>Returns the demo's temporary kits, and the command lines of the processes that use them.</summary>
    private string[] Leftovers() =>
    [
        .. Directory.GetDirectories(_directory, "fedactors-demo-*"),
        .. Process.GetProcesses().Select(process => CommandOf(process.Id))
            .Where(command => command.Contains(_directory, StringComparison.Ordinal)),
    ];

    private static void WaitFor(string subject, Func<bool> isDone)
    {
        var waited = Stopwatch.StartNew();
        while (!isDone())
        {
            Assert.True(waited.Elapsed < WatchedProcess.Patience, $"Waited in vain for {subject}.");
            Thread.Sleep(50);
        }
    }

    private static string AwaitDashboard(WatchedProcess demo) =>
        demo.AwaitLine("the dashboard's link", line => line.StartsWith("Dashboard: ", StringComparison.Ordinal));

    /// <summary>Waits until the process has started at least the given number of children, and returns their IDs.</summary>
    private static int[] ChildrenOf(WatchedProcess process, int least)
    {
        int[] children = [];
        WaitFor("the children", () => (children = Children(process.Id)).Length >= least || process.HasExited);
        Assert.InRange(children.Length, least, 6);
        return children;
    }

    private static int[] Children(int process)
    {
        try
        {
            return [.. Directory.EnumerateDirectories($"/proc/{process}/task")
                .SelectMany(task => File.ReadAllText(Path.Combine(task, "children")).Split(' ', StringSplitOptions.RemoveEmptyEntries)).Select(int.Parse)];
        }
        catch (IOException)
        {
            // A thread has exited and its /proc directory is gone. The next poll reads the remaining threads.
            return [];
        }
    }

    /// <summary>Returns a process's command line, which is empty once it has exited.</summary>
    private static string CommandOf(int process)
    {
        try
        {
            return File.ReadAllText($"/proc/{process}/cmdline");
        }
        catch (IOException)
        {
            return "";
        }
    }
}
