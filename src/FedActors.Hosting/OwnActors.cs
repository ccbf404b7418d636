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
/// The actors that a program adds by Akka.Hosting, and where its services find them. Akka.Hosting knows one actor system for a host; here each new start of the
/// member has services of its own, and the registry is that of the present one.
/// </summary>
internal sealed class OwnActors(Action<AkkaConfigurationBuilder, IServiceProvider>? configure, IServiceProvider program) : IOwnActors, IReadOnlyActorRegistry
{
    private static readonly TimeSpan StartUsual = TimeSpan.FromSeconds(10), LookMin = TimeSpan.FromMilliseconds(5), LookMax = TimeSpan.FromMilliseconds(200);

    private volatile ActorServices? _services;

    /// <summary>What actors log goes to the program's log; Akka says much about itself at that level.</summary>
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

    /// <summary>Told where they do not start.</summary>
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
                "The actors of AddAkka have not started after {Seconds} s, and this member joins the cluster only then: code in WithActors must not wait for the cluster. Start an actor that waits.", StartUsual.TotalSeconds);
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
        $"No actor is registered for {typeof(TKey)}, or the actor system has not started yet; GetAsync waits for it.");

    public Task<IActorRef> GetAsync<TKey>(CancellationToken ct = default) => GetAsync(typeof(TKey), ct);

    public async Task<IActorRef> GetAsync(Type key, CancellationToken ct = default)
    {
        if (!Any)
        {
            throw new MissingActorRegistryEntryException($"No actor is registered for {key}, and none will be: this host's member has no actors. Add them by AddAkka; for {nameof(AggregatorProxy)} alone, AddAkka(_ => {{ }}) does.");
        }

        // Akka.Hosting's own waiting can miss an actor that is registered at the same moment, and then waits for ever.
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
