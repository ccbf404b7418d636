using System.Collections.Concurrent;
using Akka.Configuration;
using FedActors.Cluster.Associations;
using FedActors.Cluster.Members;
using FedActors.Cluster.Membership;
using FedActors.Network.Identity;

namespace FedActors.Cluster.Tests;

public sealed class AkkaReviewTests
{
    [Theory]
    [InlineData("loglevel", "LOUD")]
    [InlineData("actor.ask-timeout", "soon")]
    [InlineData("actor.debug.receive", "sometimes")]
    [InlineData("loggers", "[\"No.Such.Logger, Nowhere\"]")]
    [InlineData("cluster.gossip-interval", "often")]
    [InlineData("remote.retry-gate-closed-for", "long")]
    [InlineData("remote.watch-failure-detector.threshold", "high")]
    [InlineData("coordinated-shutdown.phases.service-stop.timeout", "ample")]
    public void An_invalid_value_is_named_and_left_out(string path, string value)
    {
        (Config section, string[] warnings) = Read($"{path} = {value}, actor.creation-timeout = 7 s");

        Assert.StartsWith($"akka.{path} has no effect: Akka.NET cannot use the value", Assert.Single(warnings));
        Assert.False(section.HasPath($"akka.{path}"));
        Assert.Equal(TimeSpan.FromSeconds(7), section.GetTimeSpan("akka.actor.creation-timeout"));
    }

    [Theory]
    [InlineData("cluster.failure-detector.acceptable-heartbeat-pause", "90 s", "run.silence-max")]
    [InlineData("cluster.auto-down-unreachable-after", "5 s", "two minutes")]
    [InlineData("remote.use-passive-connections", "on", "its own value")]
    [InlineData("coordinated-shutdown.exit-clr", "true", "its own value")]
    [InlineData("actor.deployment.\"/ward\".remote", "\"akka.tcp://other@localhost:1\"", "create actors")]
    [InlineData("actor.ask-timout", "5 s", "spelling")]
    public void An_ignored_setting_is_named_with_the_reason(string path, string value, string reason)
    {
        string warning = Assert.Single(Read($"{path} = {value}").Warnings);
        Assert.StartsWith($"akka.{path} has no effect", warning);
        Assert.Contains(reason, warning);
    }

    [Theory]
    [InlineData("")]
    [InlineData("loglevel = DEBUG, log-dead-letters = 3, actor.ask-timeout = infinite")]
    [InlineData("cluster { retry-unsuccessful-join-after = off, role.seed.min-nr-of-members = 1 }")]
    [InlineData("coordinated-shutdown { exit-clr = false, phases { service-stop.timeout = 20 s, mine {} } }")]
    [InlineData("mine.wards = [a, b], persistence.journal.plugin = mine, actor.deployment.\"/a.b\".router = round-robin-pool")]
    public void Valid_settings_are_kept_without_a_warning(string text)
    {
        (Config section, string[] warnings) = Read(text);
        Assert.Empty(warnings);
        Assert.All(AkkaSetting.ListAll($"akka {{ {text} }}").Where(setting => setting.Path != "akka"),
            setting => Assert.True(setting.HasSameValueIn(section), setting.Path));
    }

    [Fact]
    public async Task A_member_starts_despite_invalid_values_and_warns_of_each()
    {
        var warned = new ConcurrentQueue<string>();
        var port = new AssociationTable(new MemberName(PeerRole.Node, "a"), new AssociationOptions(), TimeProvider.System);
        string section = """{"loglevel":"LOUD","home":null,"actor":{"ask-timeout":"soon","creation-timeout":"7 s"}}""";
        await using var member = new ClusterMember(port, seed: null, _ => { }, new() { Akka = section, Warn = warned.Enqueue });

        await member.BeginAsync();

        Assert.Equal(TimeSpan.FromSeconds(7), member.System!.Settings.CreationTimeout);
        Assert.Equal(["akka.loglevel", "akka.actor.ask-timeout"], warned.Select(warning => warning.Split(' ')[0]));
    }

    [Fact]
    public void A_preview_of_the_next_Akka_is_named()
    {
        Assert.Null(AkkaInternals.FindVersionWarning(new Version(1, 5, 76, 0)));
        Assert.Contains("1.6.0 is not supported", AkkaInternals.FindVersionWarning(new Version(1, 6, 0, 0)));
    }

    private static (Config Section, string[] Warnings) Read(string text)
    {
        List<string> warnings = [];
        return (AkkaReview.ReadSection($"{{ {text} }}", (path, problem) => warnings.Add($"{path} {problem}")), [.. warnings]);
    }
}
