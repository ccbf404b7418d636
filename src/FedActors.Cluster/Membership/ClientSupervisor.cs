using Akka.Actor;

namespace FedActors.Cluster.Membership;

/// <summary>Supervises a node's <c>ClientActor</c>s, one child per run.</summary>
internal sealed class ClientSupervisor : ReceiveActor
{
    private readonly SupervisedRuns _runs;

    internal ClientSupervisor(SupervisedRuns runs)
    {
        _runs = runs;
        Receive<object>(new RunSupervision(runs, Context).Receive);
    }

    /// <inheritdoc/>
    protected override SupervisorStrategy SupervisorStrategy() => _runs.Strategy;
}
