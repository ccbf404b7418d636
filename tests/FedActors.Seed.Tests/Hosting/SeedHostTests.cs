using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Tabular;
using FedActors.Daemon;
using FedActors.Daemon.Logging;
using FedActors.Federation.Tasks;
using FedActors.Network.Admin;
using FedActors.Network.Identity;
using FedActors.Network.Wire;
using FedActors.Seed.Hosting;
using FedActors.Seed.State;
using FedActors.Storage;
using FedActors.Storage.Failures;
using FedActors.Storage.Opening;
using Microsoft.Extensions.DependencyInjection;
using Shared;

namespace FedActors.Seed.Tests.Hosting;

/// <summary>Tests a complete seed node in this process, over TLS on loopback.</summary>
public sealed class SeedHostTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2), Look = TimeSpan.FromMilliseconds(20);

    private readonly TestFederation _federation = new();
    private readonly HostLog _log = new(new LogOptions(), TextWriter.Null, TimeProvider.System);
    private readonly StopRequest _stop = new(TimeSpan.FromMinutes(5));
    private readonly SeedOptions _options;
    private readonly SeedTask _task;
    private readonly int _port;

    public SeedHostTests()
    {
        _federation.Seed();
        _federation.Operator();
        _port = FreePorts.Take();
        string file = Path.Combine(_federation.Path, "run.conf");
        File.WriteAllText(file, $$"""
            name = trial
            data { source = declared, declared { features = 4, classes = 3 } }
            training.synthetic = true
            seed-node { listen = "127.0.0.1:{{_port}}", kit = "{{_federation.KitOf("seed-1")}}", store = "sqlite:store", state = state }
            """);
        _options = TabularSettings.Reader.ReadSeed(ConfigurationLoader.Load(file, []));
        _task = SeedTask.Create(_options.Federation);
    }

    public void Dispose()
    {
        _stop.Dispose();
        _log.Dispose();
        _federation.Dispose();
    }

    [Fact]
    public async Task A_seed_that_cannot_reach_its_store_answers_in_words_and_recovers_by_itself()
    {
        bool isThere = false;
        using var door = new StoreConnection("postgres://fed@db:5432/x", () => Volatile.Read(ref isThere)
            ? StoreFactory.Open(new StoreAddress.Sqlite(Path.Combine(_federation.Path, "store")))
            : throw new StoreException("postgres://fed@db:5432/x", "connecting", "Nothing listens at db:5432."), _log, TimeProvider.System);
        Task<HostExit> running = Start(door, _task);
        using HttpClient http = Http();
        Problem health = Problem.Read(await Until(http, AdminPaths.Health, answer => answer.StatusCode == HttpStatusCode.ServiceUnavailable));
        Assert.Equal((Reasons.StoreUnavailable, true), (health.Reason, health.Retryable));
        Assert.Contains("postgres://fed@db:5432/x", health.Detail, StringComparison.Ordinal);
        Assert.Contains("since", health.Detail, StringComparison.Ordinal);
        Assert.Contains("The seed node retries", health.Detail, StringComparison.Ordinal);
        using HttpResponseMessage members = await http.GetAsync(AdminPaths.Members, TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, members.StatusCode);

        Volatile.Write(ref isThere, true);
        await Until(http, AdminPaths.Health, answer => answer.StatusCode == HttpStatusCode.OK);
        SeedStatus status = await Status(http, seed => seed.Run is not null);
        Assert.Equal(("leading", 0), (status.Standing, status.Run!.Committed));
        Assert.True(status.Store.IsReachable);
        _stop.Ask("the test is over", HostExit.Done);
        Assert.Equal(HostExit.Done, await running.WaitAsync(Patience, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_stop_waits_for_what_the_store_has_in_hand()
    {
        using ManualResetEventSlim begun = new(), goOn = new();
        SeedTask slow = _task with
        {
            InitialModel = () =>
            {
                begun.Set();
                goOn.Wait(Patience);
                return _task.InitialModel();
            },
        };
        var address = new StoreAddress.Sqlite(Path.Combine(_federation.Path, "store"));
        var door = new StoreConnection($"{address}", () => StoreFactory.Open(address), _log, TimeProvider.System);
        Task<HostExit> running = Start(door, slow);
        Assert.True(begun.Wait(Patience, TestContext.Current.CancellationToken));
        _stop.Ask("the test is over", HostExit.Done);

        // The run is written to the store during shutdown. The store must still be open, although everything else has stopped.
        using HttpClient http = Http();
        await Closed(http);
        await Assert.ThrowsAsync<TimeoutException>(() => running.WaitAsync(TimeSpan.FromMilliseconds(500), TestContext.Current.CancellationToken));
        goOn.Set();
        Assert.Equal(HostExit.Done, await running.WaitAsync(Patience, TestContext.Current.CancellationToken));
        door.Dispose();
        using FederationStore again = StoreFactory.Open(address);
        Assert.Equal("trial", Assert.Single(again.Runs.All()).RunId);
    }

    [Fact]
    public async Task An_aggregator_that_crashes_starts_again_and_the_seed_keeps_its_lease()
    {
        int draws = 0;
        SeedTask crashing = _task with
        {
            InitialModel = () => Interlocked.Increment(ref draws) == 1 ? throw new InvalidOperationException("a bug") : _task.InitialModel(),
        };
        var address = new StoreAddress.Sqlite(Path.Combine(_federation.Path, "store"));
        using var store = new StoreConnection($"{address}", () => StoreFactory.Open(address), _log, TimeProvider.System);
        Task<HostExit> running = Start(store, crashing);
        using HttpClient http = Http();

        SeedStatus status = await Status(http, seed => seed.Run?.Detail?.StartsWith("waiting for nodes", StringComparison.Ordinal) == true);
        Assert.Equal((2, 1), (draws, status.Epoch));
        _stop.Ask("the test is over", HostExit.Done);
        Assert.Equal(HostExit.Done, await running.WaitAsync(Patience, TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData(false, HttpStatusCode.NotFound)]
    [InlineData(true, HttpStatusCode.OK)]
    public async Task Only_a_seed_with_the_module_has_the_routes_of_the_module(bool hasModule, HttpStatusCode expected)
    {
        var setup = new SeedNodeSetup(_options, _log, _stop);
        Task<HostExit> running =
            hasModule ? SeedProgram.RunAsync(setup) : SeedService.RunAsync(new ServiceCollection().AddSeed(setup));
        using HttpClient http = Http();
        await Status(http, seed => seed.Standing == "leading");

        using HttpResponseMessage catalogue = await http.GetAsync(AdminPaths.Catalogue, TestContext.Current.CancellationToken);

        _stop.Ask("the test is over", HostExit.Done);
        Assert.Equal(HostExit.Done, await running.WaitAsync(Patience, TestContext.Current.CancellationToken));
        Assert.Equal(expected, catalogue.StatusCode);
    }

    /// <summary>Starts a seed node without the module.</summary>
    private Task<HostExit> Start(StoreConnection door, SeedTask task) => SeedService.RunAsync(
        new ServiceCollection().AddSeed(new SeedNodeSetup(_options, _log, _stop)).AddSingleton(door).AddSingleton(new OwnTask(task)));

    private static async Task<byte[]> Until(HttpClient http, string path, Func<HttpResponseMessage, bool> isWanted)
    {
        using var patience = new CancellationTokenSource(Patience);
        while (true)
        {
            try
            {
                using HttpResponseMessage answer = await http.GetAsync(path, patience.Token);
                if (isWanted(answer))
                {
                    return await answer.Content.ReadAsByteArrayAsync(patience.Token);
                }
            }
            catch (HttpRequestException)
            {
                // Not listening yet.
                Assert.False(patience.IsCancellationRequested);
            }

            await Task.Delay(Look, patience.Token);
        }
    }

    private static async Task<SeedStatus> Status(HttpClient http, Func<SeedStatus, bool> isWanted)
    {
        while (true)
        {
            SeedStatus status = JsonSerializer.Deserialize(await Until(http, AdminPaths.Status, answer => answer.IsSuccessStatusCode), AdminJson.Default.SeedStatus)!;
            if (isWanted(status))
            {
                return status;
            }

            await Task.Delay(Look, TestContext.Current.CancellationToken);
        }
    }

    private static async Task Closed(HttpClient http)
    {
        using var patience = new CancellationTokenSource(Patience);
        while (true)
        {
            try
            {
                using HttpResponseMessage answer = await http.GetAsync(AdminPaths.Health, patience.Token);
                await Task.Delay(Look, patience.Token);
            }
            catch (HttpRequestException)
            {
                return;
            }
        }
    }

    private HttpClient Http()
    {
        SiteKit kit = _federation.Load("olga");
        return new HttpClient(new SocketsHttpHandler
        {
            SslOptions = new SslClientAuthenticationOptions
            {
                ClientCertificateContext = kit.TlsContext,
                RemoteCertificateValidationCallback = (_, certificate, _, _) => kit.Anchors.ChainFault((X509Certificate2?)certificate, forServer: true) is null,
            },
        })
        {
            BaseAddress = new Uri($"https://127.0.0.1:{_port}"),
        };
    }
}
