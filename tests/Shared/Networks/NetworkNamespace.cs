using System.Diagnostics;

namespace Shared.Networks;

/// <summary>A Linux network namespace: a host with no route to anything but what a test connects to it.</summary>
internal sealed class NetworkNamespace : IDisposable
{
    private static int s_count;

    public NetworkNamespace()
    {
        Run(new ProcessStartInfo("ip", ["netns", "add", Name]));
        AppDomain.CurrentDomain.ProcessExit += OnExit;
    }

    public string Name { get; } = $"fedactors-{Environment.ProcessId}-{Interlocked.Increment(ref s_count)}";

    /// <summary>Returns why this machine cannot emulate a network, or null if it can.</summary>
    public static string? Unavailable()
    {
        try
        {
            using var trial = new NetworkNamespace();
            trial.Configure("ip tuntap add trial mode tun; nft add table ip trial");
            return null;
        }
        catch (Exception error) when (error is IOException or System.ComponentModel.Win32Exception)
        {
            return $"Network namespaces need Linux, root, iproute2, nftables and TUN devices: {error.Message}";
        }
    }

    /// <summary>Runs a command to its end, and returns its output.</summary>
    /// <exception cref="IOException">The command has failed or has taken too long.</exception>
    public static string Run(ProcessStartInfo start, TimeSpan? timeMax = null)
    {
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        using Process process = Process.Start(start)!;
        (Task<string> output, Task<string> errors) =
            (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        if (!process.WaitForExit(timeMax ?? TimeSpan.FromMinutes(2)))
        {
            process.Kill();
            process.WaitForExit();
        }

        return process.ExitCode == 0 ? output.Result : throw new IOException(
            $"{string.Join(' ', start.ArgumentList)} exited with code {process.ExitCode}: {errors.Result}{output.Result}");
    }

    /// <summary>Returns a command that runs on this host, without this machine's proxy.</summary>
    public ProcessStartInfo Command(params IEnumerable<string> words) =>
        new("ip", ["netns", "exec", Name, .. words]) { Environment = { ["no_proxy"] = "*" } };

    public void Configure(string script) => Run(Command("sh", "-ec", script));

    public void Dispose()
    {
        AppDomain.CurrentDomain.ProcessExit -= OnExit;
        Run(new ProcessStartInfo("ip", ["netns", "delete", Name]));
    }

    private void OnExit(object? sender, EventArgs none) => Dispose();
}
