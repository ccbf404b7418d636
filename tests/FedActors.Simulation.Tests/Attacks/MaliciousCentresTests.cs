using FedActors.Core.Identity;
using FedActors.Core.Rounds;
using FedActors.Simulation.Attacks;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Tests.Scenarios;

namespace FedActors.Simulation.Tests.Attacks;

public sealed class MaliciousCentresTests
{
    private static readonly string[] Small = ["run.rounds=3", "data.source=blobs", "data.blobs.examples=30"];

    private static readonly Lazy<RoundRecord> Honest = new(() => First("none"));

    [Fact]
    public void Copycats_send_what_an_honest_centre_of_their_round_sends()
    {
        (SimulatedCluster cluster, _) = Played.Watched("byzantine", options => options, [.. Small, "faults.attack.kind=copycat"]);
        ClientId[] attackers = [.. Enumerable.Range(0, 15).Select(centre => new ClientId(centre)).Where(cluster.FirstRun.Malicious!.Has)];
        Assert.Equal(3, attackers.Length);
        Assert.All(cluster.FirstRun.Journal.ReadDisk(), record =>
        {
            Sha256Digest[] copies = [.. record.Accepted.Where(update => attackers.Contains(update.Client)).Select(update => update.Body)];
            Assert.Single(copies.Distinct());
            Assert.Single(record.Accepted, update => !attackers.Contains(update.Client) && update.Body == copies[0]);
            Assert.Equal(12, record.Accepted.DistinctBy(update => update.Body).Count());
        });
    }

    [Theory]
    [InlineData("sign-flip")]
    [InlineData("gaussian")]
    [InlineData("alie")]
    [InlineData("ipm")]
    [InlineData("label-flip")]
    [InlineData("model-replacement")]
    public void Attacks_repeat_bit_for_bit_and_leave_honest_updates_alone(string kind)
    {
        RoundRecord attacked = First(kind), again = First(kind, "threads=3", "network.latency=200ms");
        Assert.Equal(attacked.Accepted.Select(update => update.Body), again.Accepted.Select(update => update.Body));
        Assert.Equal(12, Honest.Value.Accepted.Zip(attacked.Accepted).Count(pair => pair.First.Body == pair.Second.Body));
    }

    [Fact]
    public void No_clip_bound_holds_an_attacker()
    {
        double longest = 0;
        using var cluster = new SimulatedCluster(TestWorld.Task(5), TestWorld.Options(5, 5, 1) with
        {
            Run = TestWorld.Run(5, 5, 1) with { Local = new() { ClipNorm = 0.001 } },
            Attack = new AttackOptions { Kind = AttackKind.SignFlip },
        });
        cluster.FirstRun.Folded = (_, _, body) => longest = Math.Max(longest, Math.Sqrt(Core.Vectors.Reductions.NormSquared(body)));
        cluster.Start();
        cluster.Run(TimeSpan.FromMinutes(1));
        Assert.InRange(longest, 0.0099, 0.0101);
    }

    private static RoundRecord First(string kind, params string[] settings) =>
        Played.Watched("byzantine", options => options, [.. Small, $"faults.attack.kind={kind}", .. settings]).Cluster.FirstRun.Journal.ReadDisk()[0];
}
