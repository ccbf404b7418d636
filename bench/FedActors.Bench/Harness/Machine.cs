using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace FedActors.Bench.Harness;

internal sealed record Machine
{
    /// <summary>The load average above which the machine counts as busy, so that the results may understate its speed.</summary>
    public const double QuietLoadMax = 0.5;

    /// <summary>The processor's model name.</summary>
    public required string Cpu { get; init; }

    public required int Cores { get; init; }

    public required string Runtime { get; init; }

    /// <summary>The commit of the working tree, with "-dirty" appended if there are uncommitted changes.</summary>
    public required string Commit { get; init; }

    /// <summary>The one-minute load average, or null if the system does not report it.</summary>
    public required double? Load { get; init; }

    public static Machine Here() => new()
    {
        Cpu = CpuName(),
        Cores = Environment.ProcessorCount,
        Runtime = RuntimeInformation.FrameworkDescription,
        Commit = CommitOf(AppContext.BaseDirectory),
        Load = LoadNow(),
    };

    /// <summary>Returns the current one-minute load average.</summary>
    public static double? LoadNow() => File.Exists("/proc/loadavg")
        ? double.Parse(File.ReadAllText("/proc/loadavg").Split(' ')[0], CultureInfo.InvariantCulture)
        : null;

    /// <summary>Returns this process's peak resident memory, in megabytes (10^6 bytes).</summary>
    public static double PeakResidentMegabytes() => StatusBytes("VmHWM") / 1e6;

    /// <summary>Returns this process's current resident memory, in megabytes (10^6 bytes).</summary>
    public static double ResidentMegabytes() => StatusBytes("VmRSS") / 1e6;

    private static double StatusBytes(string name)
    {
        string line = File.ReadLines("/proc/self/status").First(text => text.StartsWith(name, StringComparison.Ordinal));
        return 1024 * double.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture);
    }

    private static string CpuName()
    {
        string? line = File.Exists("/proc/cpuinfo")
            ? File.ReadLines("/proc/cpuinfo").FirstOrDefault(text => text.StartsWith("model name", StringComparison.Ordinal))
            : null;
        return line?[(line.IndexOf(':') + 1)..].Trim() ?? RuntimeInformation.ProcessArchitecture.ToString();
    }

    private static string CommitOf(string directory)
    {
        var start = new ProcessStartInfo("git") { RedirectStandardOutput = true, RedirectStandardError = true, WorkingDirectory = directory };
        foreach (string argument in (string[])["describe", "--always", "--dirty", "--exclude", "*"])
        {
            start.ArgumentList.Add(argument);
        }

        try
        {
            using Process git = Process.Start(start)!;
            string commit = git.StandardOutput.ReadToEnd().Trim();
            git.WaitForExit();
            return git.ExitCode == 0 ? commit : "unknown";
        }
        catch (Win32Exception)
        {
            return "unknown";
        }
    }
}
