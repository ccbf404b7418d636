using Akka.Actor;

namespace FedActors.Actors;

/// <summary>
/// Creates Akka props from a delegate. This avoids <c>Props.Create</c>, which needs a public constructor and compiles an
/// expression for each argument.
/// </summary>
internal static class ActorProps
{
    public static Props Of<TActor>(Func<TActor> create)
        where TActor : ActorBase => Props.CreateBy(new Producer<TActor>(create)).WithDeploy(Deploy.Local);

    private sealed class Producer<TActor>(Func<TActor> create) : IIndirectActorProducer
        where TActor : ActorBase
    {
        public Type ActorType => typeof(TActor);

        public ActorBase Produce() => create();

        public void Release(ActorBase actor)
        {
            // Nothing to release: the producer holds no resources for the actor.
        }
    }
}
