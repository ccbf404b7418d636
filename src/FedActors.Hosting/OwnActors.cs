using System.Collections;
using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Hosting;
using FedActors.Cluster.Members;
using FedActors.Cluster.Membership;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace FedActors.Hosting;

/// <summary>
/// The actors that a program adds through Akka.Hosting, and their registry. Akka.Hosting assumes one actor system for a host's
/// lifetime, so this class creates new services each time the member restarts. The registry always refers to the current actor
/// system.
/// </summary>
internal sealed class OwnActors(Action<AkkaConfigurationBuilder, IServiceProvider>? configure, IServiceProvider program) : IOwnActors, IReadOnlyActorRegistry
{
    /// <summary>The time within which the actors usually start.</summary>
    public static readonly TimeSpan StartUsual = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan LookMin = TimeSpan.FromMilliseconds(5), LookMax = TimeSpan.FromMilliseconds(200);

    // The host reads the first declaration's health checks before the member starts. An exception is kept for that start.
    private readonly Lazy<ActorDeclaration> _first = new(() => new ActorDeclaration(configure!, program));
    private readonly TaskCompletionSource _firstStart = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<string, bool> _warnings = new();
    private volatile ActorServices? _services, _started;
    private bool _isRestart;

    public bool Any => configure is not null;

    /// <summary>Called if the actors fail to start.</summary>
    public Action<Exception> Failed { get; set; } = _ => { };

    /// <summary>Completes when the first actors have started, or have failed to.</summary>
    public Task FirstStart => _firstStart.Task;

    /// <summary>The services of the current actor system; null while its actors are not running.</summary>
    public ActorServices? Running => _started is { System.WhenTerminated.IsCompleted: false } started ? started : null;

    /// <summary>How long the coordinated shutdown may take; null if there has been no actor system.</summary>
    public TimeSpan? ShutdownMax => _services is { } services ? MemberShutdown.SumTimeouts(services.System) : null;

    private ActorRegistry? Registry => _services?.Registry;

    public ActorSystem Create(MemberName self, Config section, IReadOnlyList<Setup> setups)
    {
        try
        {
            ActorDeclaration declaration = _isRestart ? new ActorDeclaration(configure!, program) : _first.Value;
            _isRestart = true;
            ActorSystem system = declaration.CreateSystem(self, section, setups, Warn);
            _services = declaration.Services;
            return system;
        }
        catch (Exception error)
        {
            Failed(error);
            throw;
        }
    }

    public async Task StartAsync(ActorSystem system)
    {
        try
        {
            await StartActorsAsync(system, _services!);
            _started = _services;
            ClusterTools.ListWarnings((ExtendedActorSystem)system).ToList().ForEach(Warn);
        }
        finally
        {
            _firstStart.TrySetResult();
        }
    }

    public void OnShutdown() => program.GetRequiredService<IHostApplicationLifetime>().StopApplication();

    public IEnumerable<HealthCheckRegistration> ListHealthChecks()
    {
        try
        {
            return _first.Value.Services.ListHealthChecks();
        }
        catch (Exception) when (!_first.IsValueCreated)
        {
            // Create meets the same exception, and reports it.
            return [];
        }
    }

    /// <summary>Returns a service of the current actor system, for a service of the host.</summary>
    public TService Inject<TService>()
        where TService : notnull
    {
        string advice = "FedActors replaces its actor system after an eviction, so use IRequiredActor<T> or "
            + $"IReadOnlyActorRegistry outside actors instead of {typeof(TService).Name}.";
        ActorServices services = _services
            ?? throw new InvalidOperationException($"The actor system from AddAkka has not started yet. {advice}");
        Warn(advice);
        return services.GetRequiredService<TService>();
    }

    /// <summary>Logs a warning once, however often the actor system restarts.</summary>
    public void Warn(string text)
    {
        if (_warnings.TryAdd(text, true))
        {
            program.GetRequiredService<ILogger<OwnActors>>().LogWarning("{Warning}", text);
        }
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

    private async Task StartActorsAsync(ActorSystem system, ActorServices services)
    {
        TimeSpan askMax = TimeSpan.FromMinutes(2);
        services.Registry.Register<AggregatorProxy>(await system.ActorSelection(AggregatorProxy.Path).ResolveOne(askMax));
        ActorIdentity found = await system.ActorSelection(ClientSupervisor.Path).Ask<ActorIdentity>(new Identify(null), askMax);
        if (found.Subject is { } client)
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
}
