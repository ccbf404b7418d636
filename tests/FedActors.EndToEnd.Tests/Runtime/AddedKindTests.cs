using System.Diagnostics.CodeAnalysis;
using FedActors.Configuration;
using FedActors.Configuration.Declarations;
using FedActors.Configuration.Options;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core.Lifecycle;
using FedActors.Core.Rounds;
using FedActors.Daemon;
using FedActors.Daemon.Logging;
using FedActors.Hocon;
using FedActors.Hocon.Values;
using FedActors.Network.Admin;
using FedActors.Network.Channels;
using FedActors.Network.Client;
using FedActors.Network.Identity;
using FedActors.Node;
using FedActors.Node.Hosting;
using FedActors.Seed.Hosting;
using FedActors.Seed.Runs;
using FedActors.Seed.Tabular;
using Microsoft.Extensions.DependencyInjection;
using Shared;

namespace FedActors.EndToEnd.Tests.Runtime;

/// <summary>Adds a kind of run in this one file. A census waits for a number of sites, and ends with their names.</summary>
public sealed class AddedKindTests : IDisposable
{
    private const string Census = "name = count, data.source = none, model.kind = none, census.sites = 2";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly TestFederation _federation = new();
    private readonly HostLog _log = new(new LogOptions(), TextWriter.Null, TimeProvider.System);
    private readonly StopRequest _stop = new(Patience);
    private readonly int _port = FreePorts.Take();

    public void Dispose()
    {
        _stop.Dispose();
        _log.Dispose();
        _federation.Dispose();
    }

    [Fact]
    public async Task An_operator_starts_a_run_of_the_added_kind_and_its_step_ends_it()
    {
        RunStatus ended = await RunCensusAsync(services => services.AddSingleton<IRunKind, CensusKind>());

        Assert.Equal((RunOutcome.Finished, "it has ended: counted anna, ben"), (ended.Outcome, ended.Detail));
    }

    [Fact]
    public async Task A_run_whose_kind_has_no_steps_here_is_refused_by_name()
    {
        ProblemException refusal = await Assert.ThrowsAsync<ProblemException>(() => RunCensusAsync(services => services));

        Assert.Equal("run count: this seed node has no steps for a run of the kind analysis.", refusal.Problem.Detail);
    }

    private async Task<RunStatus> RunCensusAsync(Func<IServiceCollection, IServiceCollection> addKind)
    {
        string file = Write("seed", $$"""
            seed-node { listen = "127.0.0.1:{{_port}}", kit = "{{_federation.Seed()}}", store = "sqlite:store", state = seed }
            """);
        SeedOptions options = TabularSettings.Reader.With(new CensusSettings()).ReadSeed(ConfigurationLoader.Load(file, []));
        _federation.Operator();
        var started = new TaskCompletionSource();
        var setup = new SeedNodeSetup(options, _log, _stop) { Started = started.SetResult };
        Task seed = SeedService.RunAsync(addKind(new ServiceCollection().AddSeed(setup).AddTables()));
        Task[] all = [seed, StartNode("anna"), StartNode("ben")];
        try
        {
            using var patience = new CancellationTokenSource(Patience);
            await (await Task.WhenAny(started.Task, seed));
            using var transport = new PeerTransport(new SiteCredentials(_federation.Load("olga")));
            var client = new SeedClient(transport, [$"https://127.0.0.1:{_port}"]);
            await client.StartAsync(Census, patience.Token);
            RunStatus status;
            while ((status = await client.NextStatusAsync("count", patience.Token)).Outcome is null)
            {
                Assert.DoesNotContain(all, host => host.IsCompleted);
                await Task.Delay(50, patience.Token);
            }

            return status;
        }
        finally
        {
            _stop.Ask("the test is over", HostExit.Done);
            await Task.WhenAll(all);
        }
    }

    private Task<HostExit> StartNode(string name)
    {
        string file = Write(name, $$"""
            data { source = blobs, centres = 2 }
            node { seeds = ["https://127.0.0.1:{{_port}}"], kit = "{{_federation.Node(name)}}", state = {{name}} }
            node.membership = guest
            """);
        return NodeProgram.RunAsync(new NodeSetup(NodeProgram.Read(file, []), _log, _stop));
    }

    private string Write(string name, string settings)
    {
        string file = Path.Combine(_federation.Path, $"{name}.conf");
        File.WriteAllText(file, settings);
        return file;
    }

    private sealed record CensusOptions : FederationOptions
    {
        [SetsRequiredMembers]
        public CensusOptions(FederationOptions shared)
            : base(shared)
        {
        }

        public int Sites { get; init; } = 1;

        public override RunKind Kind => RunKind.Analysis;
    }

    private sealed class CensusSettings : IKindSettings
    {
        private static readonly CensusOptions Usual = new(FederationSettings.Defaults);

        private static readonly SettingSection<CensusOptions> Own = new SettingSection<CensusOptions>().Section(
            "census", new SettingSection<CensusOptions>().Set("sites", SettingType.Whole(1), o => o.Sites, "How many to count."),
            o => o, (_, v) => v).CountsAlways().In(Scopes.TheRun);

        public SettingSection<FederationOptions> Section => new SettingSection<FederationOptions>().Several(
            (_, options) => options,
            (options, isIdentity) => options is CensusOptions census ? Own.Write(census, Usual, isIdentity) : [],
            () => Own.Describe(Usual));

        public bool IsIn(ConfigSection root) => root.HasValue("census");

        public FederationOptions Read(ConfigSection root, FederationOptions usual) =>
            Own.Read(root, new CensusOptions(TrainingReader.Read(root, usual, shared: null)));
    }

    private sealed class CensusKind : IRunKind
    {
        public bool Handles(FederationOptions run) => run is CensusOptions;

        public Func<RunStep, IRunStep> Open(StepContext run) => _ => new CountStep(run, (CensusOptions)run.Options);
    }

    private sealed class CountStep(StepContext run, CensusOptions census) : IRunStep
    {
        public async Task<RunEnd?> RunAsync(CancellationToken cancellation)
        {
            ChangeWatch heard = run.Sites.Watch();
            run.Sites.Announce(new Stage.Waiting(run.Name, "the sites are being counted"));
            string[] sites;
            while ((sites = [.. run.Sites.Directory.Roster().Connected.Order(StringComparer.Ordinal)]).Length < census.Sites)
            {
                await heard.WaitAsync(TimeSpan.FromMilliseconds(100), cancellation);
            }

            return new RunEnd(RunEndReason.TargetReached, 0, default, $"counted {string.Join(", ", sites)}");
        }
    }
}
