using System.Collections;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Hosting;
using FedActors.Cluster.Members;
using FedActors.Cluster.Membership;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace FedActors.Hosting;

/// <summary>
/// The actors that a program adds through Akka.Hosting, and their registry. Akka.Hosting assumes one actor system for a host's
/// lifetime, so this class creates new services each time the member restarts. The registry always refers to the current actor
/// system.
/// </summary>
internal sealed class OwnActors(Action<AkkaConfigurationBuilder, IServiceProvider>? configure, IServiceProvider program) : IOwnActors, IReadOnlyActorRegistry
{
    private static readonly TimeSpan StartUsual = TimeSpan.FromSeconds(10), LookMin = TimeSpan.FromMilliseconds(5), LookMax = TimeSpan.FromMilliseconds(200);

    private volatile ActorServices? _services;

    /// <summary>Forwards the actors' log messages to the program's log, and turns off Akka's verbose INFO messages.</summary>
    public string Settings => """
        akka {
          loggers = ["Akka.Hosting.Logging.LoggerFactoryLogger, Akka.Hosting"]
          loglevel = INFO
          log-dead-letters = off
          log-dead-letters-during-shutdown = off
          cluster.log-info = off
          remote.log-remote-lifecycle-events = off
        }
        """;

    public bool Any => configure is not null;

    /// <summary>Called if the actors fail to start.</summary>
    public Action<Exception> Failed { get; set; } = _ => { };

    private ActorRegistry? Registry => _services?.Registry;

    public ActorSystem Create(Config settings, IReadOnlyList<Setup> setups)
    {
        try
        {
            MemberName self = setups.OfType<Cluster.Transport.AssociationSetup>().Single().Port.Self;
            _services = new ActorServices(program, MemberName.System, (akka, services) =>
            {
                akka.AddHocon(settings, HoconAddMode.Prepend);
                foreach (Setup setup in setups)
                {
                    akka.AddSetup(setup);
                }

                configure!(akka, services);
                akka.AddHocon(MemberSettings.Fixed(self), HoconAddMode.Prepend).WithActorRefProvider(ProviderSelection.Cluster.Instance);
            });
            return _services.System;
        }
        catch (Exception error)
        {
            Failed(error);
            throw;
        }
    }

    public async Task StartAsync(ActorSystem system)
    {
        ActorServices services = _services!;
        services.Registry.Register<AggregatorProxy>(await system.ActorSelection(AggregatorProxy.Path).ResolveOne(TimeSpan.FromMinutes(2)));
        if (await system.ActorSelection(ClientSupervisor.Path).Ask<ActorIdentity>(new Identify(null), TimeSpan.FromMinutes(2)) is { Subject: { } client })
        {
            services.Registry.Register<ClientSupervisor>(client);
        }

        Task starting = services.StartAsync();
        if (await Task.WhenAny(starting, Task.Delay(StartUsual)) != starting)
        {
            program.GetRequiredService<ILogger<OwnActors>>().LogWarning(
                "The actors registered with AddAkka have not started after {Seconds} s, and this node cannot join the "
                + "cluster until they have. Code in WithActors must not wait for the cluster; move any such wait into an "
                + "actor.", StartUsual.TotalSeconds);
        }

        await starting;
    }

    public bool TryGet<TKey>(out IActorRef actor) => TryGet(typeof(TKey), out actor);

    public bool TryGet(Type key, out IActorRef actor)
    {
        actor = ActorRefs.Nobody;
        return Registry?.TryGet(key, out actor) == true;
    }

    public IActorRef Get<TKey>() => TryGet<TKey>(out IActorRef actor) ? actor : throw new MissingActorRegistryEntryException(
        $"No actor is registered for {typeof(TKey)}, or the actor system has not started yet. Use GetAsync to wait for the "
        + "actor.");

    public Task<IActorRef> GetAsync<TKey>(CancellationToken ct = default) => GetAsync(typeof(TKey), ct);

    public async Task<IActorRef> GetAsync(Type key, CancellationToken ct = default)
    {
        if (!Any)
        {
            throw new MissingActorRegistryEntryException($"No actor is registered for {key}, because no actors were added to "
                + $"this host. Add them with AddAkka; if you need only {nameof(AggregatorProxy)}, call AddAkka(_ => {{ }}).");
        }

        // Poll instead of calling Akka.Hosting's GetAsync, which can hang forever if the actor is registered during the call.
        for (TimeSpan wait = LookMin; ; wait = wait * 2 < LookMax ? wait * 2 : LookMax)
        {
            if (TryGet(key, out IActorRef actor))
            {
                return actor;
            }

            await Task.Delay(wait, ct);
        }
    }

    public IEnumerator<KeyValuePair<Type, IActorRef>> GetEnumerator() => (Registry ?? Enumerable.Empty<KeyValuePair<Type, IActorRef>>()).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
