using System.Diagnostics;
using Akka.Cluster;
using FedActors.Cluster.Membership;

namespace FedActors.Bench.Cluster;

/// <summary>Counts the Akka.NET cluster members that another member sees as Up.</summary>
internal static class MemberCount
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    public static void AwaitUp(IReadOnlyList<ClusterMember> members, int count, TimeSpan patience)
    {
        long began = Stopwatch.GetTimestamp();
        foreach (ClusterMember member in members)
        {
            while (UpAt(member) < count)
            {
                if (Stopwatch.GetElapsedTime(began) > patience)
                {
                    throw new TimeoutException(
                        $"After {patience.TotalSeconds} s, a member sees only {UpAt(member)} of {count} members as Up: "
                        + $"{string.Join(", ", member.Members.Where(other => other.Status != "up").Take(5))}.");
                }

                Thread.Sleep(Pause);
            }
        }
    }

    private static int UpAt(ClusterMember member) =>
        member.System is { } system ? Akka.Cluster.Cluster.Get(system).State.Members.Count(other => other.Status == MemberStatus.Up) : 0;
}
