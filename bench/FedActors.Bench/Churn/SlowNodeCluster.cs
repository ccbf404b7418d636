using System.Diagnostics;
using System.Text.Json;
using FedActors.Bench.Cluster;
using FedActors.Core.Pacing;
using FedActors.Network.Admin;
using Shared;

namespace FedActors.Bench.Churn;

internal enum RealFault { SlowTraining, ThinLink, DistantLink, BusyMachine, PausedSeedNode }

/// <summary>A seed node and three nodes as processes, with a fault of the node ben or of the seed node.</summary>
internal sealed class SlowNodeCluster : IDisposable
{
    private const int Looks = 4;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(20), Patience = TimeSpan.FromSeconds(60);

    private readonly RealFault _fault;
    private readonly string _folder = Directory.CreateTempSubdirectory("fedactors-").FullName;
    private readonly List<WatchedProcess> _processes = [];
    private readonly WatchedProcess _seed;
    private readonly DelayLine? _line;

    public SlowNodeCluster(RealFault fault)
    {
        _fault = fault;
        int port = FreePorts.Take();
        Programs.Execute(
        [
            "init", "--to", Path.Combine(_folder, "trial"), "--port", $"{port}", "--set", "run.rounds=100000", "anna", "ben", "carla",
            "--set", "model.kind=mlp", "--set", "model.hidden=[256,256]",
        ]);
        _line = fault == RealFault.DistantLink ? new DelayLine(port, TimeSpan.FromMilliseconds(400)) : null;

        // Only the busy node shares the second core, with a process that has a higher priority.
        string[] healthy = fault == RealFault.BusyMachine ? ["taskset", "-c", "0"] : [];
        _seed = Start([.. healthy, "dotnet", Programs.Seed, "--kit", FindKit("seed-1")]);
        string[] Node(string site) => ["dotnet", Programs.Node, "--kit", FindKit(site), "--set", "threads=1"];
        Start([.. healthy, .. Node("anna")]);
        Start([.. healthy, .. Node("carla")]);
        Start(fault switch
        {
            RealFault.SlowTraining => [.. Node("ben"), "--set", "node.emulate.speed=100"],
            RealFault.ThinLink => [.. Node("ben"), "--set", "node.emulate.upload=50000"],
            RealFault.DistantLink => [.. Node("ben"), "--seed", $"https://localhost:{_line!.Port}"],
            RealFault.BusyMachine => ["taskset", "-c", "1", "nice", "-n", "10", .. Node("ben")],
            _ => Node("ben"),
        });
    }

    public SlowCause? Expected => _fault switch
    {
        RealFault.SlowTraining => SlowCause.Training,
        RealFault.ThinLink or RealFault.DistantLink => SlowCause.Link,
        RealFault.BusyMachine => SlowCause.BusyMachine,
        _ => null,
    };

    /// <summary>Returns the cause that <c>members</c> last shows for the slow node, and the healthy nodes that it names.</summary>
    public (SlowCause? Named, string[] Blamed) Watch()
    {
        _seed.AwaitLine("round 3 of");
        if (_fault == RealFault.BusyMachine)
        {
            Start(["taskset", "-c", "1", "sh", "-c", "while :; do :; done"]);
        }
        else if (_fault == RealFault.PausedSeedNode)
        {
            _seed.Signal(ProcessSignal.Stop);
            Thread.Sleep(Pause);
            _seed.Signal(ProcessSignal.Continue);
        }

        SlowCause? named = null;
        HashSet<string> blamed = [];
        var clock = Stopwatch.StartNew();
        for (int looks = 0; looks < Looks && clock.Elapsed < Patience; looks += Expected is null || named is not null ? 1 : 0)
        {
            Thread.Sleep(TimeSpan.FromSeconds(1));
            MemberRow[] slow = [.. ListMembers().Where(site => site.Node?.SlowCause is not null)];
            named = slow.FirstOrDefault(site => site.Name == "ben")?.Node!.SlowCause ?? named;
            blamed.UnionWith(slow.Select(site => site.Name).Where(site => Expected is null || site != "ben"));
        }

        return (named, [.. blamed]);
    }

    public void Dispose()
    {
        _processes.ForEach(process => process.Dispose());
        _line?.DisposeAsync().AsTask().GetAwaiter().GetResult();
        Directory.Delete(_folder, recursive: true);
    }

    private string FindKit(string name) => Path.Combine(_folder, "trial", "kits", name);

    private IReadOnlyList<MemberRow> ListMembers()
    {
        string json =
            WatchedProcess.Run(new ProcessStartInfo("dotnet", [Programs.Cli, "members", "--json", "--kit", FindKit("operator")]));
        return JsonElement.Parse(json).GetProperty("members").Deserialize(AdminJson.Default.IReadOnlyListMemberRow)!;
    }

    private WatchedProcess Start(string[] command)
    {
        _processes.Add(new WatchedProcess(new ProcessStartInfo(command[0], command[1..])));
        return _processes[^1];
    }
}
