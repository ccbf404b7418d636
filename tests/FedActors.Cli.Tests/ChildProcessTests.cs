using System.Collections.Concurrent;
using System.Diagnostics;
using FedActors.Cli.Processes;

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
        string description = process.DescribeExit("seed-1.log");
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
            description = process.DescribeExit("seed-1.log");
        }

        Assert.Contains("  line 100", description, StringComparison.Ordinal);
        Assert.DoesNotContain("  line 50\n", description, StringComparison.Ordinal);
        Assert.Equal(100, File.ReadAllLines(_directory["seed-1.log"]).Length);
    }

    private ChildProcess Start(string script, ConcurrentQueue<string> heard)
    {
        var start = new ProcessStartInfo("/bin/sh") { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true };
        start.ArgumentList.Add("-c");
        start.ArgumentList.Add(script);
        return new ChildProcess("seed-1", start, _directory["seed-1.log"], (_, line) => heard.Enqueue(line.GetProperty("event").GetString()!));
    }
}
