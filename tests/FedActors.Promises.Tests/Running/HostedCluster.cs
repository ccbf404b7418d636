using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Daemon;
using FedActors.Daemon.Logging;
using FedActors.Node;
using FedActors.Node.Hosting;
using FedActors.Seed;
using FedActors.Seed.Hosting;

namespace FedActors.Promises.Tests.Running;

/// <summary>Runs the seed node and the nodes of a folder from <c>init</c> in this process.</summary>
internal sealed class HostedCluster : IDisposable
{
    private static readonly TimeSpan LifeMax = TimeSpan.FromMinutes(10);

    private readonly List<(StopRequest Stop, Task Ended)> _hosts = [];
    private readonly string _folder;
    private readonly Timer _watchdog;

    /// <param name="waitClock">Null for the real clock.</param>
    public HostedCluster(string folder, IEnumerable<string> sites, HeldClock? waitClock = null)
    {
        _folder = folder;
        SeedOptions seed = SeedProgram.Read($"{folder}/kits/seed-1/seed.conf", ["seed-node.log.format=json"]);
        seed = waitClock is null ? seed : seed with { WaitClock = waitClock.Read };
        Start(SeedLog, seed.Log, (log, stop) => SeedProgram.RunAsync(new SeedNodeSetup(seed, log, stop)).GetAwaiter().GetResult());
        bool IsServing() => File.ReadAllText(SeedLog).Contains("\"event\":\"serving\"", StringComparison.Ordinal);
        Assert.True(
            SpinWait.SpinUntil(IsServing, WatchedProcess.Patience), $"The seed node does not serve: {_hosts[0].Ended.Exception}");
        foreach (string site in sites)
        {
            StartNode(site);
        }

        // A command that waits for a stuck run fails once the seed node is gone.
        _watchdog = new Timer(_ => Stop(_hosts[0].Stop), null, LifeMax, Timeout.InfiniteTimeSpan);
    }

    public string SeedLog => $"{_folder}/seed.jsonl";

    /// <returns>The node's stop request, and its end.</returns>
    public (StopRequest Stop, Task Ended) StartNode(string site, params string[] settings)
    {
        NodeOptions node = NodeProgram.Read($"{_folder}/kits/{site}/node.conf", settings, false);
        Start($"{_folder}/{site}.log", node.Log,
            (log, stop) => NodeProgram.RunAsync(new NodeSetup(node, log, stop)).GetAwaiter().GetResult());
        return _hosts[^1];
    }

    /// <summary>Runs a command with the operator's kit.</summary>
    public Command Ask(params string[] arguments) => Command.Run([.. arguments, "--kit", $"{_folder}/kits/operator"]);

    public void Dispose()
    {
        _watchdog.Dispose();
        _hosts[1..].ForEach(node => Stop(node.Stop));
        foreach ((StopRequest stop, Task ended) in Enumerable.Reverse(_hosts))
        {
            Stop(stop);
            Assert.True(ended.Wait(WatchedProcess.Patience), "A host of the cluster does not stop.");
            stop.Dispose();
        }
    }

    private static void Stop(StopRequest host) => host.Ask("the check has ended", HostExit.Done);

    private void Start(string logFile, LogOptions options, Func<HostLog, StopRequest, HostExit> serve)
    {
        var stop = new StopRequest();
        var lines = new StreamWriter(logFile) { AutoFlush = true };
        void Run()
        {
            using StreamWriter file = lines;
            using var log = new HostLog(options, file, TimeProvider.System);
            serve(log, stop);
        }

        _hosts.Add((stop, Task.Factory.StartNew(Run, default, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
    }
}
