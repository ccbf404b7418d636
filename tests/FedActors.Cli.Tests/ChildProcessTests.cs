using System.Collections.Concurrent;
using System.Diagnostics;
using FedActors.Cli.Processes;
using Shared;

namespace FedActors.Cli.Tests;

public sealed class ChildProcessTests : IDisposable
{
    private readonly WorkDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Half_a_line_means_nothing_and_the_last_lines_are_told()
    {
        var heard = new ConcurrentQueue<string>();
        using ChildProcess process = Start("""echo '{"event":"one"}'; echo '{"a":{"b":1}'; echo plain; echo oops >&2; printf '{"event":"tw'; exit 7""", heard);
        string description = AwaitExit(process);
        Assert.Equal(["one"], heard);
        Assert.StartsWith("seed-1 exited with code 7", description, StringComparison.Ordinal);
        Assert.Contains("seed-1.log", description, StringComparison.Ordinal);
        Assert.All((string[])["  plain", "  oops", "  {\"event\":\"tw"], line => Assert.Contains(line, description.Split('\n')));
    }

    [Fact]
    public void Only_the_last_lines_are_told()
    {
        string description;
        using (ChildProcess process = Start("for i in $(seq 1 100); do echo line $i; done", []))
        {
            description = AwaitExit(process);
        }

        Assert.Contains("  line 100", description, StringComparison.Ordinal);
        Assert.DoesNotContain("  line 50\n", description, StringComparison.Ordinal);
        Assert.Equal(100, File.ReadAllLines(_directory["seed-1.log"]).Length);
    }

    [Fact]
    public void Sites_in_one_process_have_their_own_logs_and_exits()
    {
        var heard = new ConcurrentQueue<string>();
        const string Script = """printf '1\tout\t{"event":"b"}\n0\tout\tof a\nof all\n1\texit\t3\n'; read nothing; exit 9""";
        using ChildProcess process = Start(Script, heard, "a", "b");

        Assert.StartsWith("b exited with code 3", AwaitExit(process), StringComparison.Ordinal);
        Assert.Null(process.FindExit("b"));
        Assert.Equal(["b"], heard);

        process.AskToStop();
        Assert.StartsWith(
            "the process of all nodes (a, b) exited with code 9", AwaitExit(process, "b"), StringComparison.Ordinal);
        Assert.EndsWith("\n  of a\n  of all", process.FindExit("b"), StringComparison.Ordinal);
        Assert.EndsWith(":\n  {\"event\":\"b\"}\n  of all", process.FindExit("a"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_log_on_a_full_disk_loses_only_its_lines_and_counts_them_when_it_can()
    {
        Assert.SkipUnless(File.Exists("/dev/full"), "This system has no /dev/full.");
        string file = _directory["ben.log"];
        File.CreateSymbolicLink(file, "/dev/full");
        int heard = 0;
        using var log = new ChildLog("ben", file, _ => heard++);

        log.Hear("""{"event":"one"}""");
        log.Hear("two");
        File.Delete(file);
        log.Hear("three");
        log.Hear("four");

        Assert.Equal(1, heard);
        Assert.Matches("^\nwarning: [^\n]* has lost 2 lines: No space left[^\n]*\nthree\nfour\n$", File.ReadAllText(file));
        Assert.Contains("  two", log.DescribeExit("ben", "1").Split('\n'));
    }

    [Fact]
    public void Freeze_and_thaw_work_after_another_program_has_resumed_or_suspended_the_process()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The test reads /proc.");
        var heard = new ConcurrentQueue<string>();
        using ChildProcess process = Start("""echo "{\"event\":\"$$\"}"; read nothing""", heard);
        Assert.True(SpinWait.SpinUntil(() => !heard.IsEmpty, TimeSpan.FromMinutes(1)));
        int id = int.Parse(heard.Single());
        void Expect(Action change, bool isSuspended)
        {
            change();
            Assert.True(SpinWait.SpinUntil(() => Signals.IsSuspended(id) == isSuspended, TimeSpan.FromMinutes(1)));
        }

        Expect(process.Freeze, isSuspended: true);
        Expect(() => Signals.Send(id, ProcessSignal.Continue), isSuspended: false);
        Expect(process.Freeze, isSuspended: true);
        Expect(process.Thaw, isSuspended: false);
        Expect(() => Signals.Send(id, ProcessSignal.Stop), isSuspended: true);
        Expect(process.Thaw, isSuspended: false);
    }

    private static string AwaitExit(ChildProcess process, params string[] expected)
    {
        Assert.True(SpinWait.SpinUntil(() => process.FindExit(expected) is not null, TimeSpan.FromMinutes(1)));
        return process.FindExit(expected)!;
    }

    private ChildProcess Start(string script, ConcurrentQueue<string> heard, params string[] names)
    {
        var start = new ProcessStartInfo("/bin/sh") { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true };
        start.ArgumentList.Add("-c");
        start.ArgumentList.Add(script);
        return new ChildProcess(start, [.. names.DefaultIfEmpty("seed-1").Select(name =>
            new ChildLog(name, _directory[$"{name}.log"], line => heard.Enqueue(line.GetProperty("event").GetString()!)))]);
    }
}
