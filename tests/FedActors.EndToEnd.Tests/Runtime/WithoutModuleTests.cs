using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Reading;
using FedActors.Core.Rounds;
using FedActors.Daemon;
using FedActors.Daemon.Logging;
using FedActors.Daemon.Nodes;
using FedActors.Federation.Programs;
using FedActors.Hocon;
using FedActors.Learning.Processes;
using FedActors.Node.Hosting;
using FedActors.Seed.Hosting;
using FedActors.Storage;
using FedActors.Storage.Opening;
using Microsoft.Extensions.DependencyInjection;
using Shared;

namespace FedActors.EndToEnd.Tests.Runtime;

/// <summary>The general runtime alone: a seed node and nodes in this process, over TLS, with no module registered.</summary>
public sealed class WithoutModuleTests : IDisposable
{
    private const int Anna = 0, Ben = 1, Carla = 2, Dora = 3;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly TestFederation _federation = new();
    private readonly StringWriter _lines = new();
    private readonly HostLog _log;
    private readonly StopRequest _seedStop = new(Patience);
    private readonly StopRequest[] _stops = [new(Patience), new(Patience), new(Patience), new(Patience)];
    private readonly int _port = FreePorts.Take();

    public WithoutModuleTests() => _log = new HostLog(new LogOptions(), _lines, TimeProvider.System);

    public void Dispose()
    {
        _log.Dispose();
        TestContext.Current.TestOutputHelper!.Write($"{_lines}");
        Array.ForEach([_seedStop, .. _stops], stop => stop.Dispose());
        _lines.Dispose();
        _federation.Dispose();
    }

    [Fact]
    public async Task A_TorchSharp_network_is_trained_through_a_straggler_a_dropout_and_a_newcomer()
    {
        RequireLibtorch();
        IReadOnlyList<string> kits = _federation.Nodes(4);
        Task<HostExit> seed = StartSeed();
        Task anna = StartNode(kits, Anna, (_, _) => { });
        Task ben = StartNode(kits, Ben, (round, cancelled) => HangIf(round == 2, cancelled));
        Task carla = StartNode(kits, Carla, (round, cancelled) =>
        {
            if (round == 4)
            {
                _stops[Carla].Ask("the machine is switched off", HostExit.Done);
            }

            HangIf(round == 4, cancelled);
        });
        Task dora = Task.CompletedTask;
        try
        {
            await carla.WaitAsync(Patience, TestContext.Current.CancellationToken);

            // The run needs three sites, so its fifth round waits for the newcomer.
            dora = StartNode(kits, Dora, (_, _) => { });
            Assert.Equal(HostExit.Done, await seed.WaitAsync(Patience, TestContext.Current.CancellationToken));
        }
        finally
        {
            Array.ForEach([_seedStop, .. _stops], stop => stop.Ask("the test is over", HostExit.Done));
            await Task.WhenAll(seed, anna, ben, carla, dora);
        }

        RoundRecord[] rounds = ReadRounds();
        int[] ListCounted(int round) => [.. rounds[round - 1].Accepted.Select(update => update.Client.Value).Order()];
        Assert.Equal(10, rounds.Length);
        Assert.Equal(Ben, rounds[1].Cohort[Assert.Single(rounds[1].Stragglers)].Value);
        Assert.Equal([Anna, Carla], ListCounted(2));
        Assert.Equal(Carla, rounds[3].Cohort[Assert.Single(rounds[3].Dropouts)].Value);
        Assert.Equal([Anna, Ben], ListCounted(4));
        Assert.Equal([Anna, Ben, Dora], ListCounted(5));
        Assert.InRange(rounds[^1].Metrics.TrainLoss!.Value, 0, rounds[0].Metrics.TrainLoss!.Value / 2);
    }

    private static void RequireLibtorch()
    {
        try
        {
            Assert.NotNull(TorchProgram.FindLibraries());
        }
        catch (LibtorchUnavailableException error)
        {
            Assert.Skip(error.Message);
        }
    }

    private static void HangIf(bool hangs, CancellationToken cancelled)
    {
        if (hangs)
        {
            cancelled.WaitHandle.WaitOne();
        }

        cancelled.ThrowIfCancellationRequested();
    }

    private Task<HostExit> StartSeed()
    {
        SeedOptions options = FederationReader.Plain.ReadSeed(Read("seed", $$"""
            data { source = declared, declared { picture = [1, 8, 8], classes = 3 } }
            aggregation.encryption = none
            run { rounds = 10, cohort = 4, members-min = 3, uploads-min = 2, deadline = 15s }
            seed-node { listen = "127.0.0.1:{{_port}}", kit = "{{_federation.Seed()}}", store = "sqlite:store", state = state }
            seed-node.exit-when-run-ends = true
            """));
        return SeedService.RunAsync(new ServiceCollection().AddSeed(new SeedNodeSetup(options, _log, _seedStop)));
    }

    private async Task StartNode(IReadOnlyList<string> kits, int site, Action<int, CancellationToken> beforeTask)
    {
        NodeOptions options = FederationReader.Plain.ReadNode(Read($"node-{site}", $$"""
            data { source = blobs, centres = 4, blobs { features = 64, classes = 3 } }
            node { seeds = ["https://127.0.0.1:{{_port}}"], kit = "{{kits[site]}}", state = state-{{site}}, membership = guest }
            """));
        await using ServiceProvider services = new ServiceCollection()
            .AddNode(new NodeSetup(options, _log, _stops[site]))
            .AddSingleton<ISiteModule>(provider => new OpenGuard(options, provider.GetRequiredService<NodeTasks>(), beforeTask))
            .BuildServiceProvider();
        await services.GetRequiredService<NodeService>().RunAsync();
    }

    private ConfigSection Read(string name, string settings)
    {
        string file = Path.Combine(_federation.Path, $"{name}.conf");
        File.WriteAllText(file, $"name = plain, model.kind = cnn, training.automatic = false\n{settings}");
        return ConfigurationLoader.Load(file, []);
    }

    private RoundRecord[] ReadRounds()
    {
        using FederationStore store = StoreFactory.Open(new StoreAddress.Sqlite(Path.Combine(_federation.Path, "store")));
        return [.. store.ReadEntries("plain", 1, 100).Select(entry => entry.Open(store.Name))];
    }
}
