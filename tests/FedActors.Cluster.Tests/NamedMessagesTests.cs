using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using FedActors.Cluster.Members;
using FedActors.Cluster.Membership;
using FedActors.Cluster.Messages;
using FedActors.Network.Identity;

namespace FedActors.Cluster.Tests;

public sealed class NamedMessagesTests
{
    [Fact]
    public async Task Registered_records_come_as_they_went_and_nothing_else_is_written_or_made()
    {
        using ActorSystem system = Start(typeof(Ward));
        var messages = (NamedMessages)system.Serialization.FindSerializerFor(new Ward("surgery", [1, 2]));
        var ward = new Ward("surgery", [1, 2]);
        var read = (Ward)messages.FromBinary(messages.ToBinary(ward), messages.Manifest(ward));
        Assert.Equal(("surgery", "1 2"), (read.Name, string.Join(' ', read.Beds)));

        string refusal = Assert.Throws<SerializationException>(() => messages.Manifest(new Patient("eve"))).Message;
        Assert.Contains("akka.WithMessages(typeof(Patient))", refusal, StringComparison.Ordinal);
        Assert.Contains("the registered types are GetRunState, RunState, Ward", Unread("System.Diagnostics.Process, System", "{}"), StringComparison.Ordinal);
        Assert.Contains("JSON", Unread("Ward", "{"), StringComparison.Ordinal);
        Assert.Contains("Beds", Unread("Ward", """{ "Name": "surgery" }"""), StringComparison.Ordinal);
        Assert.Contains("Name", Unread("Ward", """{ "Name": null, "Beds": [] }"""), StringComparison.Ordinal);
        Assert.Contains("null", Unread("Ward", "null"), StringComparison.Ordinal);
        await system.Terminate();

        string Unread(string name, string json) => Assert.Throws<SerializationException>(() => messages.FromBinary(Encoding.UTF8.GetBytes(json), name)).Message;
    }

    [Fact]
    public void An_operators_settings_go_before_the_usual_ones_and_behind_those_that_trust_rests_on()
    {
        Config section = "akka { loglevel = INFO, actor { ask-timeout = 5 s, provider = local } }";
        Config settings = MemberSettings.Of(new MemberName(PeerRole.Node, "a"), section);
        Assert.Equal(("INFO", TimeSpan.FromSeconds(5), "cluster"), (settings.GetString("akka.loglevel"), settings.GetTimeSpan("akka.actor.ask-timeout"), settings.GetString("akka.actor.provider")));
    }

    private static ActorSystem Start(params Type[] types) => ActorSystem.Create("test", ActorSystemSetup.Create(
        BootstrapSetup.Create().WithConfig(ConfigurationFactory.ParseString("akka.actor.provider = local").WithFallback(MemberSettings.Fixed(new MemberName(PeerRole.Node, "a")))),
        new MessageTypes(types)));

    private sealed record Ward(string Name, int[] Beds);

    private sealed record Patient(string Name);
}
