using System.Diagnostics;
using Akka.Actor;
using FedActors.Cluster.Members;
using FedActors.Network.Identity;

namespace FedActors.Bench.Cluster;

/// <summary>Sends heartbeat requests to an actor in the leader's process and records the latency.</summary>
internal sealed class SeedActor
{
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(10);
    private static readonly string s_path = $"{new MemberName(PeerRole.Seed, "seed-1").Address}/system/cluster/heartbeatReceiver";

    /// <summary>The reply latencies recorded since this property was last set.</summary>
    public Delays Delays { get; set; } = new();

    public void Ask(LoadNode node) => _ = AskAsync(node.Member!.System!, Delays);

    private async Task AskAsync(ActorSystem system, Delays delays)
    {
        long asked = Stopwatch.GetTimestamp();
        try
        {
            await system.ActorSelection(s_path).Ask<ActorIdentity>(new Identify(asked), AnswerMax);
        }
        catch (AskTimeoutException)
        {
            // Record a failed request with the time that it took.
        }

        delays.Add(asked, Stopwatch.GetTimestamp());
    }
}
