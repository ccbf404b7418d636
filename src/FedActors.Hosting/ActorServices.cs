using Akka.Actor;
using Akka.Hosting;
using FedActors.Cluster.Membership;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;

namespace FedActors.Hosting;

/// <summary>
/// The services that <c>services.AddAkka</c> would register for one actor system. All other services are resolved from the host
/// program, so that the program's actors can use them.
/// </summary>
internal sealed class ActorServices : IKeyedServiceProvider
{
    /// <summary>The internal Akka.Hosting method that <see cref="StartAsync"/> calls.</summary>
    public static readonly AkkaBinding StartMethod = new("Akka.Hosting.AkkaConfigurationBuilder, Akka.Hosting", "StartAsync", typeof(ActorSystem));

    private readonly Dictionary<Type, Func<IServiceProvider, object>> _factories;
    private readonly Dictionary<Type, object> _made = [];
    private readonly IServiceProvider _program;
    private readonly ActorServices _root;

    /// <summary>Creates the services for an actor system that does not exist yet.</summary>
    public ActorServices(IServiceProvider program, string system, Action<AkkaConfigurationBuilder, IServiceProvider> configure)
    {
        AkkaInternals.Require(StartMethod);
        (_program, _root) = (program, this);
        var akka = new ServiceCollection();
        akka.AddAkka(system, configure);
        _factories = akka.Where(service => service.ImplementationFactory is not null).ToDictionary(service => service.ServiceType, service => service.ImplementationFactory!);
    }

    private ActorServices(ActorServices root, IServiceProvider scope) =>
        (_factories, _made, _program, _root) = (root._factories, root._made, scope, root);

    /// <summary>The builder, for which the program's code is called on first use.</summary>
    public AkkaConfigurationBuilder Builder => this.GetRequiredService<AkkaConfigurationBuilder>();

    /// <summary>The actor system, created on first use.</summary>
    public ActorSystem System => this.GetRequiredService<ActorSystem>();

    public ActorRegistry Registry => this.GetRequiredService<ActorRegistry>();

    public object? GetService(Type serviceType)
    {
        if (!_factories.TryGetValue(serviceType, out Func<IServiceProvider, object>? factory))
        {
            return _program.GetService(serviceType);
        }

        lock (_made)
        {
            return _made.TryGetValue(serviceType, out object? made) ? made : _made[serviceType] = factory(_root);
        }
    }

    public object? GetKeyedService(Type serviceType, object? serviceKey) =>
        ((IKeyedServiceProvider)_program).GetKeyedService(serviceType, serviceKey);

    public object GetRequiredKeyedService(Type serviceType, object? serviceKey) =>
        _program.GetRequiredKeyedService(serviceType, serviceKey);

    /// <summary>Returns the same services, with a scope of the program instead of its root.</summary>
    public ActorServices Within(IServiceProvider scope) => new(this, scope);

    /// <summary>Returns the health checks that Akka.Hosting would add to a host.</summary>
    public IEnumerable<HealthCheckRegistration> ListHealthChecks()
    {
        var options = new HealthCheckServiceOptions();
        var akka = this.GetRequiredService<IPostConfigureOptions<HealthCheckServiceOptions>>();

        // Akka.Hosting writes to each check's tags here, and health probes can overlap.
        lock (_made)
        {
            akka.PostConfigure(Options.DefaultName, options);
        }

        return options.Registrations;
    }

    /// <summary>
    /// Starts the actors in the same way as Akka.Hosting. Akka.Hosting's hosted service is not used, because it would terminate
    /// the host with exit code -1 whenever the member leaves the cluster.
    /// </summary>
    public Task StartAsync() => Start(Builder, System);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "StartAsync")]
    private static extern Task<ActorSystem> Start(AkkaConfigurationBuilder akka, ActorSystem system);
}
