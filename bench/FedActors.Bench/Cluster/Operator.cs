using System.Diagnostics;

namespace FedActors.Bench.Cluster;

/// <summary>Starts runs on a benchmark's cluster through the command line.</summary>
internal sealed class Operator(BenchCluster cluster, IReadOnlyList<string> seeds)
{
    private readonly string _kit = cluster.Operator();

    /// <summary>Runs <c>fedactors start --now</c> and waits for it to exit.</summary>
    public void StartNow(string name, string settings, params string[] options)
    {
        string file = cluster.Write($"{name}.conf", $"{settings}\nname = {name}\n");
        Command(["start", file, "--now", "--kit", _kit, .. options, .. seeds.SelectMany(seed => (string[])["--seed", seed])]);
    }

    /// <summary>Runs a command of <c>fedactors</c>, and throws if it fails.</summary>
    public static void Command(params string[] command)
    {
        string[] arguments = [Programs.Cli, .. command];
        using Process start = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        _ = start.StandardOutput.ReadToEndAsync();
        string errors = start.StandardError.ReadToEnd();
        start.WaitForExit();
        if (start.ExitCode != 0)
        {
            throw new InvalidOperationException($"fedactors {string.Join(' ', command)} failed: {errors}");
        }
    }
}
