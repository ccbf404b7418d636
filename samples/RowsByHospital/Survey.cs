using Akka.Actor;
using Akka.Cluster;
using Microsoft.Extensions.Logging;

namespace RowsByHospital;

/// <summary>Queries each hospital as soon as it joins the cluster.</summary>
internal sealed class Survey : ReceiveActor
{
    private readonly HashSet<string> _answered = [];

    public Survey(ILogger<Survey> log)
    {
        Cluster.Get(Context.System).Subscribe(Self, typeof(ClusterEvent.MemberUp));
        Receive<ClusterEvent.CurrentClusterState>(state => state.Members.Where(member => member.Status == MemberStatus.Up).ToList().ForEach(Ask));
        Receive<ClusterEvent.MemberUp>(up => Ask(up.Member));
        Receive<CountAnswers>(_ => Sender.Tell(_answered.Count));
        Receive<RowCount>(count =>
        {
            log.LogInformation("{Hospital} has {Rows} rows", count.Hospital, count.Rows);
            _answered.Add(count.Hospital);
        });
    }

    private static void Ask(Member member)
    {
        if (member.HasRole("centre"))
        {
            Context.ActorSelection($"{member.Address}/user/rows").Tell(new CountRows());
        }
    }

    /// <summary>Asks how many hospitals have answered.</summary>
    public sealed record CountAnswers;
}
