using System.Reflection;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Serialization;
using FedActors.Cluster.Membership;
using FedActors.Cluster.Trust;
using FedActors.Core;

namespace FedActors.Cluster.Tests;

/// <summary>
/// Checks the Akka.NET internals that this project depends on. If a package update changes one, the failure names the code to
/// review.
/// </summary>
public sealed class AkkaUpdateTests
{
    [Fact]
    public void The_version_in_use_is_the_supported_one_and_has_all_that_is_bound()
    {
        Assert.Contains(typeof(ActorSystem).Assembly.GetName().Version!.ToString(3), AkkaInternals.SupportedVersions, StringComparison.Ordinal);
        AkkaInternals.Require(AkkaInternals.OfCluster);
    }

    [Theory]
    [InlineData("Akka.Cluster.Vanished, Akka.Cluster", null, "Akka.Cluster.Vanished,")]
    [InlineData("Akka.Cluster.Cluster, Akka.Cluster", "Vanished", "Akka.Cluster.Cluster.Vanished(String)")]
    [InlineData("Akka.Cluster.InternalClusterAction+SendGossipTo, Akka.Cluster", ".ctor", "SendGossipTo..ctor(String)")]
    public void A_missing_internal_is_named_with_the_supported_versions(string type, string? member, string named)
    {
        var error = Assert.Throws<MalformedInputException>(
            () => AkkaInternals.Require([.. AkkaInternals.OfCluster, new AkkaBinding(type, member, typeof(string))]));

        Assert.Contains(named, error.Message, StringComparison.Ordinal);
        Assert.Contains($"Supported versions of Akka.NET: {AkkaInternals.SupportedVersions}", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_setting_that_Akka_does_not_heed_is_named()
    {
        await using TestMember seed = TestMember.Seed("one", "akka.cluster.downing-provider-class = \"Akka.Cluster.NoDowning, Akka.Cluster\"");

        var error = Assert.Throws<MalformedInputException>(() => AkkaInternals.RequireSettings((ExtendedActorSystem)seed.System));

        Assert.Contains("needs the setting akka.cluster.downing-provider-class, which", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Akka_Clusters_own_actor_is_where_those_messages_go()
    {
        await using TestMember seed = TestMember.Seed("one");
        seed.Join(seed);
        await seed.SeesAsync(1);
        ActorIdentity answer = await seed.System.ActorSelection("/system/cluster/core/daemon").Ask<ActorIdentity>(new Identify(1), TimeSpan.FromSeconds(10), TestContext.Current.CancellationToken);
        Assert.True(answer.Subject is not null, "This version of Akka.Cluster has no actor /system/cluster/core/daemon. CoreDaemon writes to it, and FrameGuard lets members write to it.");
    }

    [Fact]
    public void Akka_Cluster_says_who_has_seen_the_newest_state()
    {
        Type? seen = typeof(ClusterEvent).GetNestedType("SeenChanged", BindingFlags.Public | BindingFlags.NonPublic);
        Assert.True(seen?.IsAssignableTo(typeof(ClusterEvent.IClusterDomainEvent)) == true, "This version of Akka.Cluster publishes no SeenChanged. PromptGossip wakes up by it: without it, news waits for Akka's next gossip.");
    }

    [Fact]
    public async Task Akka_Clusters_serializer_has_the_number_that_the_relay_lets_through()
    {
        await using TestMember seed = TestMember.Seed("one");
        int number = new ClusterMessageSerializer((ExtendedActorSystem)seed.System).Identifier;
        Assert.True(number == new SeedSerializer((ExtendedActorSystem)seed.System).Identifier, $"Akka.Cluster's serializer has the number {number} now. Change SeedSerializer, ContentRule and AkkaMessage.");
    }
}
