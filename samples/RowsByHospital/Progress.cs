using Akka.Actor;
using Akka.Hosting;
using FedActors.Cluster.Membership;
using FedActors.Cluster.Messages;
using Microsoft.Extensions.Logging;

namespace RowsByHospital;

/// <summary>
/// Follows the training across failovers, and logs every tenth model and each hospital that is late or drops out.
/// </summary>
internal sealed class Progress : ReceiveActor
{
    public Progress(ILogger<Progress> log)
    {
        int committed = 0;
        ActorRegistry.For(Context.System).Get<AggregatorProxy>().Tell(new SubscribeToRuns(Self, AfterRound: 0));
        Receive<ModelCommitted>(model =>
        {
            committed = model.Round;
            if (model.Round % 10 == 0)
            {
                log.LogInformation("round {Round} of {Run} has model {Digest}", model.Round, model.Run, model.Model[..12]);
            }
        });
        Receive<SiteStraggled>(late => log.LogInformation("{Hospital} was late in round {Round}", late.Site, late.Round));
        Receive<SiteDroppedOut>(lost => log.LogInformation("{Hospital} dropped out of round {Round}", lost.Site, lost.Round));
        Receive<CountRounds>(_ => Sender.Tell(committed));
        ReceiveAny(_ => { });
    }

    /// <summary>Asks for the last committed round that this actor has seen.</summary>
    public sealed record CountRounds;
}
