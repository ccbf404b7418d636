using Akka.Hosting;
using FedActors.Configuration;
using FedActors.Network.Client;
using FedActors.Sites.Records;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace FedActors.Hosting;

/// <summary>Makes a .NET host a member of a federation.</summary>
public static class FedActorsServices
{
    /// <summary>
    /// Runs a data centre's node in this host: it takes part in training, and in the cluster with the actors that <see cref="FedActorsOptions.AddAkka(Action{AkkaConfigurationBuilder})"/> adds.
    /// <c>IRequiredActor</c> and <c>IReadOnlyActorRegistry</c> find them, also after a new start; where the program has an actor system of its own, the keyed service
    /// <c>fedactors</c> does. An <see cref="ITrainer"/> among the services trains in the place of FedActors' own. The health check <c>fedactors</c> says how the node stands.
    /// A data set with <c>sql.driver = host</c> queries the <c>DbDataSource</c> among the services, or the one with the key that <c>sql.service</c> names.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="configure">Names the kit, and adds actors.</param>
    public static IServiceCollection AddFedActorsNode(this IServiceCollection services, Action<FedActorsOptions>? configure = null) =>
        Add(services, configure, "node.conf", (file, settings, program) =>
        {
            ITrainer? trainer = program.GetService<ITrainer>();
            NodeOptions options = HostedDataSources.AddTo(NodeProgram.Read(file, settings, trainer is not null), program);
            options = options with { Federation = HostedMethods.AddTo(options.Federation, program) };
            var contact = new SeedContact();
            return new MemberTerms(options.Kit, options.Seeds, options.Proxy, (log, stop, actors) => NodeProgram.TakePart(options, log, stop, actors, trainer, contact), contact)
            {
                Site = SiteRecords.Of(options),
            };
        });

    /// <summary>Runs a seed in this host. Actors that are added reach those in all data centres. The health check <c>fedactors</c> says how the seed stands.</summary>
    /// <inheritdoc cref="AddFedActorsNode"/>
    public static IServiceCollection AddFedActorsSeed(this IServiceCollection services, Action<FedActorsOptions>? configure = null) =>
        Add(services, configure, "seed.conf", (file, settings, program) =>
        {
            SeedOptions options = SeedProgram.Read(file, settings);
            options = options with { Federation = HostedMethods.AddTo(options.Federation, program) };
            return new MemberTerms(options.Kit, options.Seeds, "none", (log, stop, actors) => SeedProgram.Serve(options, log, stop, actors));
        });

    private static IServiceCollection Add(IServiceCollection services, Action<FedActorsOptions>? configure, string file, MemberReader read)
    {
        if (services.Any(service => service.ServiceType == typeof(OwnActors)))
        {
            throw new InvalidOperationException("This host is a member of a federation already. Give each node and seed a host of its own; one process can have several.");
        }

        var options = new FedActorsOptions();
        configure?.Invoke(options);
        options.Methods.ForEach(method => services.AddSingleton(method));
        services.AddSingleton(provider => new OwnActors(options.Akka, provider));
        services.AddKeyedSingleton<IReadOnlyActorRegistry>("fedactors", (provider, _) => provider.GetRequiredService<OwnActors>());
        services.TryAddSingleton<IReadOnlyActorRegistry>(provider => provider.GetRequiredService<OwnActors>());
        services.TryAddSingleton(typeof(IRequiredActor<>), typeof(PresentActor<>));
        services.AddSingleton<MemberStanding>().AddSingleton<MemberPage>();
        services.AddHealthChecks().AddCheck<MemberStanding>("fedactors");
        services.AddSingleton<IHostedService>(provider => ActivatorUtilities.CreateInstance<HostedMember>(provider, options, file, read));
        return services;
    }
}
