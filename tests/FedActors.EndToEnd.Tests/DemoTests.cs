using System.Diagnostics;
using System.Text.RegularExpressions;
using FedActors.Cli.Failures;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests the demo as a user starts it, both to completion and killed midway.</summary>
public sealed class DemoTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-demo-test-").FullName;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task The_demo_tells_the_story_of_the_readme_and_leaves_a_model_a_report_and_no_process()
    {
        using Process demo = Start();
        string link = (await LineAsync(demo, "Dashboard: ")).Split(' ')[1];
        using var browser = new HttpClient(new HttpClientHandler { UseProxy = false });
        Assert.Contains("<html", await browser.GetStringAsync(link, Cancellation), StringComparison.Ordinal);
        string output = await demo.StandardOutput.ReadToEndAsync(Cancellation);
        Assert.Equal((0, ""), await EndAsync(demo));

        string shown = File.ReadAllText(Path.Combine(Cluster.Root, "README.md")).Split("```text varies\n")[1].Split("```")[0];
        Assert.Empty(new ShownOutput(shown, FiguresVary: true).LinesMissingFrom(output));
        Assert.Contains("The federation says 8", output, StringComparison.Ordinal);
        Assert.DoesNotContain('\u001b', output);

        // `predict` confirms the table's figure from the files alone.
        string accuracy = Regex.Match(output, @"the federation .* (\S+ %)").Groups[1].Value;
        (_, string scored, string notes) = OperatorCommand.In(
            _directory, ["predict", "--model", "runs/demo", "--data", "runs/demo/images/test", "--to", "read.csv"]);
        Assert.Contains($"accuracy {accuracy}", scored + notes, StringComparison.Ordinal);
        string report = File.ReadAllText(Path.Combine(_directory, "runs/demo/report/index.html"));
        Assert.Matches("(?s)id=\"timeline\".*island.*What happened", report);
        Assert.Empty(Leftovers());
    }

    [Fact]
    public async Task A_seed_node_that_dies_by_itself_fails_the_demo_with_its_last_lines()
    {
        using Process demo = Start();
        await LineAsync(demo, "Dashboard: ");
        Process.GetProcessById(Assert.Single(
            ChildrenOf(demo, 5), child => CommandOf(child).Contains("FedActors.Seed.dll", StringComparison.Ordinal))).Kill();

        (int code, string errors) = await EndAsync(demo);
        Assert.Equal(1, code);
        Assert.Matches("(?s)seed-1 exited with code 137.*\"event\":", errors);
        Assert.DoesNotContain("Next:", await demo.StandardOutput.ReadToEndAsync(Cancellation), StringComparison.Ordinal);
        Assert.Empty(Leftovers());
    }

    [Fact]
    public async Task Ctrl_C_leaves_no_process_and_no_key()
    {
        using Process demo = Start();
        int[] children = ChildrenOf(demo, 5);
        Assert.NotEmpty(Leftovers());

        // A terminal sends the signal to the children too.
        using Process signal = Process.Start("sh", ["-c", $"kill -INT {string.Join(' ', children)} {demo.Id}"]);
        Assert.Equal(ExitCode.Interrupted, (await EndAsync(demo)).Code);
        Assert.Empty(Leftovers());
    }

    [Fact]
    public void Whatever_the_demo_has_started_dies_with_it()
    {
        using Process demo = Start();
        IReadOnlyList<int> children = ChildrenOf(demo, 5);
        demo.Kill();
        demo.WaitForExit();
        Assert.All(children,
            child => StandingCluster.Until($"process {child} to end with the demo", () => CommandOf(child) == ""));
    }

    private Process Start() =>
        Process.Start(new ProcessStartInfo("dotnet", [BuiltProgram.PathOf("FedActors.Cli"), "demo", "--no-browser"])
        {
            RedirectStandardOutput = true, RedirectStandardError = true, WorkingDirectory = _directory,
            Environment = { ["TMPDIR"] = _directory },
        })!;

    /// <summary>Returns the demo's temporary kits, and the command lines of the processes that use them.</summary>
    private string[] Leftovers() =>
    [
        .. Directory.GetDirectories(_directory, "fedactors-demo-*"),
        .. Process.GetProcesses().Select(process => CommandOf(process.Id))
            .Where(command => command.Contains(_directory, StringComparison.Ordinal)),
    ];

    private static async Task<string> LineAsync(Process demo, string start)
    {
        while (await demo.StandardOutput.ReadLineAsync(Cancellation) is { } line)
        {
            if (line.StartsWith(start, StringComparison.Ordinal))
            {
                return line;
            }
        }

        throw new InvalidOperationException($"The demo has ended early: {await EndAsync(demo)}");
    }

    private static async Task<(int Code, string Errors)> EndAsync(Process demo)
    {
        string errors = await demo.StandardError.ReadToEndAsync(Cancellation).WaitAsync(Patience, Cancellation);
        await demo.WaitForExitAsync(Cancellation);
        return (demo.ExitCode, errors);
    }

    /// <summary>Waits until the process has started at least the given number of children, and returns their IDs.</summary>
    private static int[] ChildrenOf(Process process, int least)
    {
        int[] children = [];
        StandingCluster.Until("the children", () => (children = Children(process.Id)).Length >= least || process.HasExited);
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
