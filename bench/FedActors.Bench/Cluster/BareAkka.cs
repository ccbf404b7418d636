using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;

namespace FedActors.Bench.Cluster;

/// <summary>
/// An idle single-member Akka.NET cluster that uses Akka.Remote's TCP transport without TLS. It runs in a child process of this
/// program.
/// </summary>
internal sealed class BareAkka : IDisposable
{
    /// <summary>The first command-line argument that starts this program as the cluster member.</summary>
    public const string Word = "bare-akka";

    private const string Settings = "akka { loglevel = WARNING, actor.provider = cluster, remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 } }";

    private readonly Process _process = Process.Start(new ProcessStartInfo("dotnet", [Programs.Bench, Word]) { RedirectStandardInput = true, RedirectStandardOutput = true })!;

    public BareAkka() => _process.StandardOutput.ReadLine();

    public int Id => _process.Id;

    /// <summary>The child process's entry point. Runs the cluster member until standard input is closed.</summary>
    public static int Run()
    {
        using var system = ActorSystem.Create("bare", ConfigurationFactory.ParseString(Settings));
        Akka.Cluster.Cluster cluster = Akka.Cluster.Cluster.Get(system);
        cluster.RegisterOnMemberUp(() => Console.Out.WriteLine("up"));
        cluster.Join(cluster.SelfAddress);
        Console.In.ReadToEnd();
        return 0;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }
}
