using Akka.Hosting;
using FedActors.Cluster.Messages;

namespace FedActors.Hosting;

/// <summary>Registers application message types.</summary>
public static class AkkaMessages
{
    /// <summary>
    /// Allows messages of these types to be sent between cluster members as JSON. Register the same types on both sides:
    /// unregistered types are neither sent nor deserialised.
    /// </summary>
    /// <param name="akka">The actor system's configuration builder.</param>
    /// <param name="types">JSON-serialisable records with distinct type names.</param>
    public static AkkaConfigurationBuilder WithMessages(this AkkaConfigurationBuilder akka, params Type[] types)
    {
        MessageTypes? before = akka.Setups.OfType<MessageTypes>().FirstOrDefault();
        if (before is not null)
        {
            akka.Setups.Remove(before);
        }

        return akka.AddSetup(new MessageTypes([.. before?.All ?? [], .. types]));
    }
}
