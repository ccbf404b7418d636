using Akka.Actor;
using Akka.Hosting;

namespace FedActors.Hosting;

/// <summary>
/// Resolves an actor by its registry key on every use. Akka.Hosting's implementation caches the first reference, which becomes
/// invalid when the actor system restarts.
/// </summary>
internal sealed class PresentActor<TActor>(IReadOnlyActorRegistry registry) : IRequiredActor<TActor>
{
    public IActorRef ActorRef => registry.Get<TActor>();

    public Task<IActorRef> GetAsync(CancellationToken cancellationToken = default) => registry.GetAsync<TActor>(cancellationToken);
}
