using Akka.Actor;
using Akka.Hosting;
using FedActors.Cluster.Membership;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Daemon;
using FedActors.Daemon.Logging;
using FedActors.Network.Client;
using FedActors.Sites.Records;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace FedActors.Hosting;

/// <summary>Makes a .NET host a member of a federation.</summary>
public static class FedActorsServices
{
    /// <summary>
    /// Runs a site's node in this host. The node takes part in training, and joins the cluster with the actors added by
    /// <see cref="FedActorsOptions.AddAkka(Action{AkkaConfigurationBuilder})"/>. <c>IRequiredActor</c> and
    /// <c>IReadOnlyActorRegistry</c> resolve those actors, even after a restart; if the program has its own actor system, use
    /// the keyed service <c>fedactors</c>. A registered <see cref="ITrainer"/> replaces the built-in trainer. The health check
    /// <c>fedactors</c> reports the node's state. A data set with <c>sql.driver = host</c> queries the registered
    /// <c>DbDataSource</c>, or the one with the key given in <c>sql.service</c>.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="configure">Sets the kit and adds actors.</param>
    public static IServiceCollection AddFedActorsNode(this IServiceCollection services, Action<FedActorsOptions>? configure = null) =>
        Add(services, configure, "node.conf", (file, settings, program, given) =>
        {
            ITrainer? trainer = program.GetService<ITrainer>();
            settings = [.. HostedDataSources.ListSettings(given), .. settings];
            NodeOptions options = NodeProgram.Read(file, settings, trainer is not null, given.Code.ToCatalogue());
            NodeOrigin origin = options.Origin!;
            options = HostedDataSources.AddTo(options, given, program) with
            {
                Origin = origin with { Read = root => HostedDataSources.AddTo(origin.Read(root), given, program) },
            };
            options = options with { Federation = HostedMethods.AddTo(options.Federation, program) };
            var contact = new SeedContact();
            Task<HostExit> RunAsync(HostLog log, StopRequest stop, IOwnActors? actors) =>
                NodeProgram.RunAsync(new NodeSetup(options, log, stop) { Actors = actors, Trainer = trainer, Contact = contact });
            return new MemberTerms(options.Kit, options.Seeds, options.Proxy, RunAsync, contact)
            {
                Site = SiteRecords.Of(options),
            };
        });

    /// <summary>
    /// Runs a seed node in this host. Actors added to the seed node can reach the actors at all sites. The health check
    /// <c>fedactors</c> reports the seed node's state.
    /// </summary>
    /// <inheritdoc cref="AddFedActorsNode"/>
    public static IServiceCollection AddFedActorsSeed(this IServiceCollection services, Action<FedActorsOptions>? configure = null) =>
        Add(services, configure, "seed.conf", (file, settings, program, given) =>
        {
            SeedOptions options = SeedProgram.Read(file, settings, given.Code.ToCatalogue());
            options = options with { Federation = HostedMethods.AddTo(options.Federation, program) };
            return new MemberTerms(options.Kit, options.Seeds, "none",
                (log, stop, actors) => SeedProgram.RunAsync(new SeedNodeSetup(options, log, stop) { Actors = actors }));
        });

    private static void RefuseMisplaced(FedActorsOptions options, bool isNode)
    {
        if (isNode && options.Code is not { Selections: [], Rules: [] })
        {
            throw new InvalidOperationException("Only a seed node selects sites and combines updates. Move AddSelection and "
                + "AddRule to AddFedActorsSeed.");
        }

        if (!isNode && options.Tables.Count > 0)
        {
            throw new InvalidOperationException("A seed node has no data. Move AddRows to AddFedActorsNode.");
        }
    }

    private static IServiceCollection Add(IServiceCollection services, Action<FedActorsOptions>? configure, string file, MemberReader read)
    {
        if (services.Any(service => service.ServiceType == typeof(OwnActors)))
        {
            throw new InvalidOperationException("This host already belongs to a federation. Use a separate host for each "
                + "node or seed node; one process can have several hosts.");
        }

        var options = new FedActorsOptions();
        configure?.Invoke(options);
        RefuseMisplaced(options, isNode: file == "node.conf");
        options.Methods.ForEach(method => services.AddSingleton(method));
        services.AddSingleton(provider => new OwnActors(options.Akka, provider));
        services.AddKeyedSingleton<IReadOnlyActorRegistry>("fedactors", (provider, _) => provider.GetRequiredService<OwnActors>());
        services.TryAddSingleton<IReadOnlyActorRegistry>(provider => provider.GetRequiredService<OwnActors>());
        services.TryAddSingleton(typeof(IRequiredActor<>), typeof(PresentActor<>));
        services.AddSingleton<MemberStanding>().AddSingleton<MemberPage>();
        services.AddHealthChecks().AddCheck<MemberStanding>("fedactors");
        HostedMember CreateMember(IServiceProvider provider) =>
            ActivatorUtilities.CreateInstance<HostedMember>(provider, options, file, read);
        if (options.Akka is null)
        {
            return services.AddSingleton<IHostedService>(CreateMember);
        }

        AddActorServices(services);
        return services.AddSingleton<IHostedService>(provider =>
            ActivatorUtilities.CreateInstance<MemberWithActors>(provider, CreateMember(provider)));
    }

    /// <summary>Adds the rest of what <c>services.AddAkka</c> adds. A program's own actor system keeps its services.</summary>
    private static void AddActorServices(IServiceCollection services)
    {
        // The container would terminate a transient actor system at the end of each scope.
        services.TryAddSingleton(provider => provider.GetRequiredService<OwnActors>().Inject<ActorSystem>());
        services.TryAddTransient(provider => provider.GetRequiredService<OwnActors>().Inject<ActorRegistry>());
        services.TryAddTransient(provider => provider.GetRequiredService<OwnActors>().Inject<IActorRegistry>());

        // Only validation is sure to follow the step in which a program's own actor system adds its checks.
        services.AddOptions<HealthCheckServiceOptions>().Validate<OwnActors>((health, actors) =>
        {
            ActorHealth.Register(health.Registrations, actors);
            return true;
        });
    }
}
