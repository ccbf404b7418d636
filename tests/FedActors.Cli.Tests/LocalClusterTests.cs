using System.Diagnostics;
using System.Text.RegularExpressions;
using FedActors.Cli.Failures;
using FedActors.Core.Files;
using Shared;

namespace FedActors.Cli.Tests;

/// <summary>Tests <c>fedactors local</c> on the real processes of <c>up</c>.</summary>
public sealed class LocalClusterTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly WorkDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_node_is_added_slowed_frozen_killed_and_restored_while_up_runs()
    {
        Run($"init --to trial anna ben --port {FreePorts.Take()} --set run.rounds=100000 --set training.automatic=false");
        Assert.Contains("fedactors up trial", Refuse("local trial kill ben"));
        using CliProcess up = CliProcess.Start(_directory.Path, "up", "trial", "--no-browser");
        Task<string> output = up.Output.ReadToEndAsync(TestContext.Current.CancellationToken);
        Await("seed-1", "counted 2/2");

        Assert.Contains("Did you mean ben?", Refuse("local trial kill benn"));
        Assert.Contains("already exists", Refuse("local trial add ben"));
        Assert.Contains("cannot bring a file", Refuse("local trial add carla=trial/run.conf"));
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal("700", Convert.ToString((int)File.GetUnixFileMode(_directory["trial/control"]), 8));
        }

        Run("local trial add carla --speed 50000");
        Await("seed-1", "counted 3/3");
        Await("carla", "slows this node down");

        Run("local trial slow ben --speed 100");
        Await("ben", @"shortened to \d\d? steps?");

        Run("local trial kill anna");
        Assert.Contains("restore anna", Refuse("local trial freeze anna"));
        Run("local trial restore anna");
        Await("anna", "incarnation #2");

        Run("local trial freeze carla");
        Await("seed-1", @"carla[^\n]*silent");
        up.Interrupt();
        await output.WaitAsync(Patience, TestContext.Current.CancellationToken);
        CliOutcome stopped = up.End(Patience);

        Assert.Equal((ExitCode.Done, false), (stopped.Code, stopped.Errors.Contains("exited", StringComparison.Ordinal)));
        Await("carla", "the parent process has exited");
        Assert.Contains("fedactors up trial", Refuse("local trial restore carla"));
    }

    [Fact]
    public void Up_survives_a_full_disk_and_the_signals_of_job_control()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The test needs /dev/full, /proc and setsid.");
        Run($"init --to trial anna ben carla --port {FreePorts.Take()} --set run.rounds=100000 --set training.automatic=false");
        Directory.CreateDirectory(_directory["trial/logs"]);
        File.CreateSymbolicLink(_directory["trial/logs/ben.log"], "/dev/full");

        // As a shell's job, up leads a process group.
        ProcessStartInfo start = CliProcess.StartInfo(_directory.Path, ["up", "trial", "--no-browser"]);
        using var up = new WatchedProcess(
            new("sh", ["-c", "exec setsid \"$@\" > /dev/full", "sh", start.FileName, .. start.ArgumentList])
            {
                WorkingDirectory = _directory.Path,
            });
        Await("seed-1", "counted 3/3");
        up.AwaitLine("standard output cannot be written");
        int[] children = [.. Directory.GetDirectories($"/proc/{up.Id}/task")
            .SelectMany(thread => ReadIfPresent($"{thread}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Select(int.Parse)];
        Run("local trial freeze carla");

        Signals.Send(-up.Id, ProcessSignal.Stop);
        CliOutcome late = CliProcess.Run(_directory.Path, "local", "trial", "kill", "anna");
        Assert.Equal(ExitCode.Failed, late.Code);
        Assert.Matches("(?s)waiting up to.*withdrawn", late.Errors);
        Assert.Equal((4, 1), (children.Length, children.Count(Signals.IsSuspended)));

        Signals.Send(-up.Id, ProcessSignal.Continue);
        Run("local trial slow anna --speed 5000");
        Assert.Single(children, Signals.IsSuspended);

        Signals.Send(-up.Id, ProcessSignal.Interrupt);
        up.RequireExit();
        Assert.DoesNotContain(children, child => Directory.Exists($"/proc/{child}"));
        Assert.Single(up.Lines, line => line.Contains("ben.log cannot be written", StringComparison.Ordinal));
    }

    [Fact]
    public void Up_leaves_the_kits_of_a_seed_node_that_was_started_by_hand()
    {
        Run($"init --to trial anna ben --port {FreePorts.Take()}");
        string file = _directory["trial/kits/anna/node.conf"], before = File.ReadAllText(file);
        using CliProcess seed = CliProcess.Start(_directory.Path, "seed", "--kit", "trial/kits/seed-1");
        Assert.True(SpinWait.SpinUntil(
            () => CliProcess.Run(_directory.Path, "runs", "--kit", "trial/kits/operator").Code == ExitCode.Done, Patience));

        CliOutcome up = CliProcess.Run(_directory.Path, "up", "trial", "--no-browser", "--port", $"{FreePorts.Take()}");

        Assert.Equal(ExitCode.BadInput, up.Code);
        Assert.Contains("seed node is already running", up.Errors, StringComparison.Ordinal);
        Assert.Equal(before, File.ReadAllText(file));
    }

    [Fact]
    public async Task Up_compares_every_site_however_long_their_own_models_take()
    {
        Run("data sample");
        Run("init --to study north=sample/north.csv south=sample/south.csv east=sample/east.csv --label outcome --model auto "
            + $"--port {FreePorts.Take()}");
        using CliProcess up = CliProcess.Start(_directory.Path, "up", "study", "--no-browser");
        using var timeout = new CancellationTokenSource(Patience);
        var lines = new List<string>();

        while (await up.Output.ReadLineAsync(timeout.Token) is { } line
            && !line.StartsWith("Each site keeps", StringComparison.Ordinal))
        {
            lines.Add(line);
        }

        up.Interrupt();
        up.End(Patience);
        string[] table = [.. lines.SkipWhile(line => !line.StartsWith("Was it worth joining?", StringComparison.Ordinal))];
        Assert.All(["north", "south", "east"], site => Assert.Contains(table, row => Regex.IsMatch(row, $@"^  {site}  .*0\.\d")));
    }

    // A thread can end at any time.
    private static string ReadIfPresent(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (IOException)
        {
            return "";
        }
    }

    private void Run(string command)
    {
        CliOutcome outcome = CliProcess.Run(_directory.Path, command.Split(' '));
        Assert.True(outcome.Code == ExitCode.Done, outcome.Errors);
    }

    private string Refuse(string command)
    {
        CliOutcome outcome = CliProcess.Run(_directory.Path, command.Split(' '));
        Assert.Equal(ExitCode.Usage, outcome.Code);
        return outcome.Errors;
    }

    private void Await(string process, string pattern)
    {
        string file = _directory[$"trial/logs/{process}.log"], log = "";
        bool IsLogged()
        {
            Thread.Sleep(100);
            log = File.Exists(file) ? DurableFile.ReadAllText(file) : "";
            return Regex.IsMatch(log, pattern);
        }

        Assert.True(SpinWait.SpinUntil(IsLogged, Patience), $"{process} has not logged {pattern}:\n{log}");
    }
}
