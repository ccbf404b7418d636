using System.Diagnostics;
using System.Text;

namespace FedActors.Cli.Tests;

/// <summary>Commands as a Windows shell would call them.</summary>
public sealed class OtherPlatformTests : IDisposable
{
    private readonly WorkDirectory _directory = new();

    public OtherPlatformTests() => File.WriteAllLines(
        _directory["a.csv"], Enumerable.Range(0, 60).Select(row => $"{20 + (row * 7 % 31)},{row % 2}").Prepend("年龄,died"));

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Redirected_output_is_UTF_8_in_a_legacy_code_page()
    {
        ProcessStartInfo start = CliProcess.StartInfo(_directory.Path, ["data", "show", "a.csv"]);
        (start.Environment["LC_ALL"], start.StandardOutputEncoding) = ("en_US.ISO-8859-1", Encoding.UTF8);

        using Process command = Process.Start(start)!;

        Assert.Contains("年龄", command.StandardOutput.ReadToEnd(), StringComparison.Ordinal);
    }

    [Fact]
    public void Init_writes_a_Windows_path_so_that_it_can_be_read_again()
    {
        File.Copy(_directory["a.csv"], _directory["b.csv"]);

        CliOutcome init = CliProcess.Run(_directory.Path,
            "init", "--to", "study", "a=a.csv", "b=b.csv", "--label", "died", "--set", @"trainer.python=C:\temp\new\python.exe");

        Assert.True(init.Code == 0, init.Errors);
        string written = File.ReadAllText(_directory["study/kits/a/node.conf"]);
        Assert.Contains(@"C:\\temp\\new\\python.exe", written, StringComparison.Ordinal);
    }
}
