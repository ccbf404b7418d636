using FedActors.Actors;
using Microsoft.Extensions.DependencyInjection;

namespace FedActors.Seed.Hosting;

/// <summary>Says what a seed node consists of. <see cref="SeedService"/> decides when each part is created.</summary>
internal static class SeedComposition
{
    /// <summary>Registers a seed node's services. The caller adds the module.</summary>
    /// <exception cref="MalformedInputException">A setting cannot be used, or the kit is damaged or not a seed node's.</exception>
    public static IServiceCollection AddSeed(this IServiceCollection services, SeedNodeSetup setup)
    {
        (SeedOptions options, HostLog log) = (setup.Options, setup.Log);
        log.Warn(options.Ineffective);
        MaskedCohort.Require(options.Federation.Run);
        StoreAddress store = StoreAddress.Parse(options.Store, "seed-node.store");
        SiteKit kit = LoadKit(options);
        options = NameCode(options, log);
        services
            .AddSingleton(setup with { Options = options })
            .AddSingleton(options)
            .AddSingleton(kit)
            .AddSingleton<ILogger>(log)
            .AddSingleton(setup.Stop)
            .AddSingleton(TimeProvider.System)
            .AddSingleton(new StandstillWatch(new WallClock(TimeProvider.System).Now))
            .AddSingleton<BackgroundWork>()
            .AddSingleton(provider => OwnTask.Create(options, provider.GetRequiredService<RegisteredKinds>(), log))
            .AddSingleton(_ => new DailyCheck(kit.Warnings, log, TimeProvider.System))
            .AddSingleton(_ => CreateStore(store, options, kit, log))
            .AddSingleton(provider => CreateState(options, provider.GetRequiredService<StandstillWatch>(), log))
            .AddSingleton(_ => CreateNews(log))
            .AddSingleton<IRunKind, TrainingKind>()
            .AddSingleton<RegisteredKinds>()
            .AddSingleton<OpenAnnouncer>((_, _) => new SilentAnnouncer())
            .AddSingleton<SeedView>()
            .AddSingleton<SeedRenewal>()
            .AddSingleton<SeedNetwork>();
        if (UpstreamKit.Open(options) is { } above)
        {
            services.AddSingleton(_ => new RunAbove(options, above, log, setup.Stop));
        }

        // The warm-up's seed node joins no cluster, because a process can host only one cluster member.
        if (!options.IsRehearsal)
        {
            services.AddSingleton<SeedCluster>();
        }

        // These need an open store and the address at which the seed node listens.
        var self = new SeedIncarnation(kit.Identity.Name, Guid.NewGuid());
        return services
            .AddSingleton(_ => new PeerTransport(new SiteCredentials(kit)))
            .AddSingleton(provider => CreateLeadership(provider, self))
            .AddSingleton(CreateWatch)
            .AddSingleton(provider => CreateServices(provider, self))
            .AddSingleton<WarmUp>()
            .AddSingleton<SeedWatch>()
            .AddSingleton<SeedService>();
    }

    private static SiteKit LoadKit(SeedOptions options)
    {
        FileOwner.RequireOwnState(options.State, options.Kit);
        SiteKit kit = SiteKit.Load(options.Kit);
        if (kit.Identity.Role != PeerRole.Seed)
        {
            throw new MalformedInputException(options.Kit,
                $"this kit belongs to {kit.Identity}, not to a seed node. Set seed-node.kit to a seed node's kit.");
        }

        return kit;
    }

    private static SeedOptions NameCode(SeedOptions options, ILogger log)
    {
        // A region's sites compare their code with the parent run's.
        if (options.Upstream.Count > 0)
        {
            return options;
        }

        return options with
        {
            Federation = LocalCode.NameIn(options.Federation, warning => log.Event(LogLevel.Warning, "code", warning)),
            WithEarlierDefaults = options.WithEarlierDefaults.Select(earlier => LocalCode.NameIn(earlier, _ => { })),
        };
    }

    private static StoreConnection CreateStore(StoreAddress address, SeedOptions options, SiteKit kit, ILogger log)
    {
        var store = new StoreOptions
        {
            Federation = kit.Identity.Federation,
            CacheDirectory = Path.Combine(options.State, "cache"),
            CachedBlobsMax = Math.Max(2, options.ModelsKept),
            HidesAddress = true,
            Trouble = trouble => log.Event(LogLevel.Warning, "store-trouble", trouble),
        };
        return new StoreConnection($"{address}", () => StoreFactory.Open(address, store), log, TimeProvider.System);
    }

    private static SeedState CreateState(SeedOptions options, StandstillWatch clock, ILogger log)
    {
        RunExports OpenExports() => RunExports.Of(
            options.Federation.Export, Environment.GetEnvironmentVariable,
            trouble => log.Event(LogLevel.Warning, "export-trouble", trouble, ("reason", trouble)));
        return new SeedState(clock.Now, options.Federation, options.IsRehearsal ? RunExports.Muted : OpenExports)
        {
            Standstills = () => clock.All, LocalNodes = LocalNodes.Find(),
        };
    }

    private static RecentNews CreateNews(HostLog log)
    {
        var news = new RecentNews(TimeProvider.System);
        log.Copy += news.Hear;
        return news;
    }

    private static LeadershipDriver CreateLeadership(IServiceProvider provider, SeedIncarnation self)
    {
        LeadershipOptions lease =
            provider.GetRequiredService<SeedOptions>().Lease with { JitterSeed = BitConverter.ToUInt64(self.Boot.ToByteArray()) };
        return new LeadershipDriver(
            new LeadershipMachine(self, lease), provider.GetRequiredService<StoreConnection>().Store.Lease, self,
            provider.GetRequiredService<SeedNetwork>().Address, lease.TimeToLive,
            provider.GetRequiredService<StandstillWatch>().Now);
    }

    private static LeaderWatch CreateWatch(IServiceProvider provider)
    {
        var leadership = provider.GetRequiredService<LeadershipDriver>();
        var log = provider.GetRequiredService<ILogger>();
        return new LeaderWatch(
            provider.GetRequiredService<PeerTransport>(),
            gone => leadership.Tell(new LeadershipInput.LeaderGone(gone)),
            resigned => leadership.Tell(new LeadershipInput.LeaderResigned(resigned)),
            trouble => log.Event(LogLevel.Error, "watch-trouble", trouble));
    }

    private static SeedServices CreateServices(IServiceProvider provider, SeedIncarnation self)
    {
        var options = provider.GetRequiredService<SeedOptions>();
        var kit = provider.GetRequiredService<SiteKit>();
        var view = provider.GetRequiredService<SeedView>();
        var network = provider.GetRequiredService<SeedNetwork>();
        var leadership = provider.GetRequiredService<LeadershipDriver>();
        FederationStore store = provider.GetRequiredService<StoreConnection>().Store;
        BegunRun.RequireProtections(options, store);
        return new SeedServices
        {
            Options = options.HasRun ? BegunRun.Resume(options, store, provider.GetRequiredService<ILogger>()) : options,
            Tree = provider.GetService<SeedCluster>()?.Tree ?? new ActorTree(),
            Store = store,
            Self = self,
            Address = network.Address,
            Router = network.Router,
            State = view.State,
            Sites = view.Sites,
            Clock = provider.GetRequiredService<StandstillWatch>().Now,
            OpenBook = () => new CertificateBook(kit.Anchors, TimeProvider.System),
            Identity = CertificateTrust.Of(kit, TimeProvider.System, out _),
            Kinds = provider.GetRequiredService<RegisteredKinds>(),
            Results = view,
            Resign = (epoch, reason) => leadership.Tell(new LeadershipInput.Resigned(epoch, reason)),
        };
    }
}
