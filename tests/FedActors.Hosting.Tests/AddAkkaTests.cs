using System.Collections.Concurrent;
using Akka;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace FedActors.Hosting.Tests;

/// <summary>Tests that <c>AddAkka</c> does what Akka.Hosting does, or names what it cannot do.</summary>
public sealed class AddAkkaTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Health_checks_report_with_their_tags_and_the_hosts_services()
    {
        await using var federation = new Federation();
        int calls = 0;
        IHost host = await federation.SeedAsync(
            seed => seed.AddAkka(_ => calls++).AddAkka(akka => akka
                .WithActorSystemLivenessCheck().WithAkkaClusterReadinessCheck()
                .WithHealthCheck<WardCheck>("ward", HealthStatus.Degraded, ["ready"])),
            services => services.AddKeyedScoped<Ward>("north"));
        await federation.SaysAsync("seed seed-1 is a member of the cluster");

        HealthReport report = await CheckAsync(host, "akka");

        Assert.Equal(3, report.Entries.Count);
        Assert.Equal(2, report.Entries.Values.Count(entry => entry.Status == HealthStatus.Healthy));
        HealthReportEntry ward = (await CheckAsync(host, "ready")).Entries["ward"];
        Assert.Equal((HealthStatus.Degraded, "the ward of fedactors is closed"), (ward.Status, ward.Description));
        Assert.Equal(1, calls);

        await host.StopAsync(Cancellation);
        Assert.Equal(HealthStatus.Unhealthy, (await CheckAsync(host, "akka")).Entries["akka.actorsystem"].Status);
    }

    [Fact]
    public async Task A_check_whose_name_the_programs_own_actor_system_uses_gets_a_prefix()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddFedActorsSeed(seed => seed.AddAkka(akka => akka.WithActorSystemLivenessCheck()));
        builder.Services.AddAkka("mine", akka => akka.WithActorSystemLivenessCheck());
        using IHost host = builder.Build();

        HealthReport report = await CheckAsync(host, "akka");

        Assert.Equal(HealthStatus.Healthy, report.Entries["akka.actorsystem"].Status);
        Assert.Equal(HealthStatus.Unhealthy, report.Entries["fedactors.akka.actorsystem"].Status);
    }

    [Fact]
    public async Task Shutdown_tasks_get_their_time_and_reach_the_other_members()
    {
        await using var federation = new Federation(nodeRun: Federation.PacedTrial);
        var done = new ConcurrentQueue<string>();

        // Each task takes longer than its member waits for the cluster, and than the seed node's host waits for a service.
        Action<FedActorsOptions> Saving(string name, int seconds, string other) => member => member.AddAkka(akka => akka
            .AddHocon("akka.coordinated-shutdown.phases.service-stop.timeout = 120 s", HoconAddMode.Prepend)
            .WithActors((system, _) =>
            {
                AddTask(system, CoordinatedShutdown.PhaseServiceStop, async () =>
                {
                    await Task.Delay(TimeSpan.FromSeconds(seconds));
                    await system.ActorSelection($"akka.fed://fedactors@{other}:1/user/aggregator").ResolveOne(Patience / 4);
                    done.Enqueue($"{name} saved while {Akka.Cluster.Cluster.Get(system).SelfMember.Status}");
                });
                AddTask(system, CoordinatedShutdown.PhaseBeforeActorSystemTerminate, async () =>
                {
                    await Task.Delay(TimeSpan.FromSeconds(2));
                    done.Enqueue($"{name} closed");
                });
            }));
        IHost seed = await federation.SeedAsync(Saving("seed", 2, "site.ben"),
            services => services.Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromSeconds(1)));
        IHost anna = await federation.NodeAsync("anna", 0, Saving("anna", 6, "seed.seed-1"));
        await federation.NodeAsync("ben", 1, _ => { });
        await federation.SaysAsync("node anna is a member of the cluster");
        await federation.SaysAsync("node ben is a member of the cluster");

        await anna.StopAsync(Cancellation);
        await seed.StopAsync(Cancellation);

        Assert.Equal(["anna saved while Up", "anna closed", "seed saved while Up", "seed closed"], done);
    }

    [Fact]
    public async Task A_node_that_never_joined_runs_its_shutdown_tasks()
    {
        await using var federation = new Federation();
        var reasons = new ConcurrentQueue<object>();
        IHost anna = await federation.NodeAsync("anna", 0, node => node.AddAkka(akka => NoteShutdown(akka, reasons)));
        await ActorAsync(anna);

        await anna.StopAsync(Cancellation);

        Assert.Equal([CoordinatedShutdown.ClrExitReason.Instance], reasons);
        Assert.Empty(federation.Warned);
    }

    [Fact]
    public async Task A_node_whose_seed_node_is_gone_runs_its_last_tasks_without_waiting_for_the_cluster()
    {
        await using var federation = new Federation();
        var reasons = new ConcurrentQueue<object>();
        IHost seed = await federation.SeedAsync(_ => { });
        IHost anna = await federation.NodeAsync("anna", 0, node => node.AddAkka(akka => NoteShutdown(akka, reasons)));
        await federation.SaysAsync("node anna is a member of the cluster");
        await seed.StopAsync(Cancellation);

        await anna.StopAsync(Cancellation);

        Assert.Equal(CoordinatedShutdown.ClrExitReason.Instance, reasons.Last());
        Assert.DoesNotContain(federation.Warned, warning => warning.Contains("phase", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_eviction_runs_the_shutdown_tasks_and_the_checks_follow_the_new_actor_system()
    {
        await using var federation = new Federation();
        var reasons = new ConcurrentQueue<object>();
        IHost seed = await federation.SeedAsync(member => member.AddAkka(_ => { }));
        IHost anna = await federation.NodeAsync("anna", 0, node => node.AddAkka(akka =>
            NoteShutdown(akka, reasons).WithActorSystemLivenessCheck()));
        await federation.SaysAsync("node anna is a member of the cluster");

        var cluster = Akka.Cluster.Cluster.Get(seed.Services.GetRequiredService<ActorSystem>());
        cluster.Down(Address.Parse("akka.fed://fedactors@site.anna:1"));
        using var patience = new CancellationTokenSource(Patience);
        while (federation.Said.Count(said => said.Contains("node anna is a member", StringComparison.Ordinal)) < 2)
        {
            await Task.Delay(50, patience.Token);
        }

        Assert.Equal([CoordinatedShutdown.ClusterDowningReason.Instance], reasons);
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync(anna, "akka")).Entries["akka.actorsystem"].Status);
        Assert.DoesNotContain(federation.Warned, warning => warning.Contains("phase", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_program_that_terminates_its_actor_system_stops_its_host()
    {
        await using var federation = new Federation();
        var reasons = new ConcurrentQueue<object>();
        IHost seed = await federation.SeedAsync(member => member.AddAkka(akka => NoteShutdown(akka, reasons)));
        await federation.SaysAsync("seed seed-1 is a member of the cluster");
        Assert.True(seed.Services.GetRequiredService<ActorRegistry>().TryGet<Ward>(out _));

        await seed.Services.GetRequiredService<ActorSystem>().Terminate().WaitAsync(Patience, Cancellation);
        await seed.WaitForShutdownAsync(Cancellation).WaitAsync(Patience, Cancellation);

        Assert.Equal([CoordinatedShutdown.ActorSystemTerminateReason.Instance], reasons);
        Assert.DoesNotContain(federation.Said, said => said.Contains("rejoining", StringComparison.Ordinal));
        Assert.Contains(federation.Warned, warning => warning.Contains("instead of ActorSystem", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_actors_exist_once_the_host_has_started()
    {
        await using var federation = new Federation();
        IHost anna = await federation.NodeAsync("anna", 0, node => node.AddAkka(akka => NoteShutdown(akka, [])));

        bool exists = anna.Services.GetRequiredService<IReadOnlyActorRegistry>().TryGet<Ward>(out _);

        Assert.True(exists);
    }

    [Fact]
    public async Task What_the_cluster_cannot_honour_is_named_and_the_member_joins()
    {
        await using var federation = new Federation();
        await federation.SeedAsync(seed => seed.AddAkka(akka => akka
            .WithRemoting("localhost", 22001)
            .WithClustering(new ClusterOptions
            {
                Roles = ["ward"],
                SeedNodes = ["akka.tcp://fedactors@localhost:22001"],
                SplitBrainResolver = new KeepMajorityOption(),
                FailureDetector = new PhiAccrualFailureDetectorOptions { Threshold = 12 },
            })
            .WithSingleton<Ward>("ward", Props.Empty)
            .WithDistributedPubSub("")));

        await federation.SaysAsync("seed seed-1 is a member of the cluster");

        string[] named =
        [
            "akka.remote.dot-netty.tcp.port", "akka.cluster.roles", "akka.cluster.seed-nodes",
            "akka.cluster.split-brain-resolver", "akka.cluster.failure-detector.threshold",
            "a cluster singleton (/user/ward", "distributed publish-subscribe",
        ];
        Assert.All(named, name => Assert.Single(federation.Warned, warning => warning.Contains(name, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task The_file_lies_between_prepended_and_appended_settings_and_only_a_conflict_is_named()
    {
        await using var federation = new Federation();
        var settings = new TaskCompletionSource<Settings>();
        await federation.SeedAsync(seed =>
        {
            seed.Settings.Add("akka.actor.ask-timeout=1s");
            seed.Settings.Add("akka.actor.creation-timeout=31s");
            seed.AddAkka(akka => akka
                .AddHocon("akka { actor.creation-timeout = 32 s, loglevel = WARNING }", HoconAddMode.Append)
                .WithActorAskTimeout(TimeSpan.FromSeconds(33))
                .WithClustering(new ClusterOptions { Roles = ["seed"] })
                .WithActors((system, _) => settings.SetResult(system.Settings)));
        });

        Settings used = await settings.Task.WaitAsync(Patience, Cancellation);

        Assert.Equal((33, 31, "WARNING"), (used.AskTimeout.Seconds, used.CreationTimeout.Seconds, used.LogLevel));
        Assert.Contains("akka.actor.ask-timeout has no effect in the akka section", Assert.Single(federation.Warned));
    }

    [Fact]
    public async Task An_invalid_value_in_the_program_is_named()
    {
        await using var federation = new Federation();
        await federation.NodeAsync("anna", 0, node =>
        {
            node.KeepsHostRunning = true;
            node.AddAkka(akka => akka.AddHocon("akka.actor.ask-timeout = soon", HoconAddMode.Prepend));
        });

        await federation.SaysAsync("AddAkka sets akka.actor.ask-timeout, but Akka.NET cannot use the value soon");
    }

    private static Task<HealthReport> CheckAsync(IHost host, string tag) =>
        host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Tags.Contains(tag), Cancellation);

    private static Task<IActorRef> ActorAsync(IHost host) =>
        host.Services.GetRequiredService<IRequiredActor<Ward>>().GetAsync(Cancellation).WaitAsync(Patience, Cancellation);

    private static AkkaConfigurationBuilder NoteShutdown(AkkaConfigurationBuilder akka, ConcurrentQueue<object> reasons) =>
        akka.WithActors((system, registry) =>
        {
            AddTask(system, CoordinatedShutdown.PhaseBeforeActorSystemTerminate, () =>
                Task.Run(() => reasons.Enqueue(CoordinatedShutdown.Get(system).ShutdownReason)));
            registry.Register<Ward>(system.ActorOf(Props.Empty));
        });

    private static void AddTask(ActorSystem system, string phase, Func<Task> task) =>
        CoordinatedShutdown.Get(system).AddTask(phase, "test", async () =>
        {
            await task();
            return Done.Instance;
        });

    private sealed class Ward
    {
        public string State { get; } = "closed";
    }

    private sealed class WardCheck([FromKeyedServices("north")] Ward ward) : IAkkaHealthCheck
    {
        public Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken) =>
            Task.FromResult(new HealthCheckResult(
                context.Registration.FailureStatus, $"the ward of {context.ActorSystem.Name} is {ward.State}"));
    }
}
