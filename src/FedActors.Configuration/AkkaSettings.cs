namespace FedActors.Configuration;

/// <summary>The section <c>akka</c> of a seed or node: any of Akka.NET's own settings but those on which the trust between members rests.</summary>
internal static class AkkaSettings
{
    private const string Name = "akka";

    private static readonly (string[] Settings, string Reason)[] Refused =
    [
        (["actor.serializers", "actor.serialization-bindings", "actor.serialization-identifiers"],
            "a serializer decides which objects another member can make here. Register messages of your own in the program instead, with akka.WithMessages (docs/CLUSTER.md)."),
        (["actor.provider", "remote.enabled-transports", "remote.fed", "remote.dot-netty"],
            "members talk over the connection that a node has with its seed, and over no other. Remove it."),
        (["cluster.roles"], "a member's role is that of its certificate. Remove it."),
        (["cluster.seed-nodes", "cluster.downing-provider-class", "cluster.split-brain-resolver", "cluster.run-coordinated-shutdown-when-down", "cluster.failure-detector.implementation-class"],
            "the seeds decide who is a member, by the lease in their store. Remove it."),
    ];

    public static SettingEntry Entry { get; } = new(
        Name,
        "Settings of Akka.NET for the actor system that makes this process a member of the cluster, as Akka.NET names them, for example actor.ask-timeout = 5 s or "
        + "loglevel = INFO. They go before those of FedActors; serializers, transports, roles and who decides about members cannot be changed.",
        "section of Akka.NET", "{}", [])
    {
        Scope = SettingScope.Of(SettingPlace.Seed | SettingPlace.Region) | (Scopes.Nodes & Scopes.Written("node.membership", NodeMembership.Member, NodeMembership.Member)),
        IsDefault = root => root.Json(Name) == "{}",
    };

    /// <exception cref="HoconException">It has a setting that cannot be changed.</exception>
    public static string Read(ConfigSection root)
    {
        string json = root.Json(Name) ?? "{}";
        using JsonDocument section = JsonDocument.Parse(json);
        if (section.RootElement.ValueKind != JsonValueKind.Object)
        {
            throw root.Error(Name, "found a value; wanted is a section in braces, for example akka { actor.ask-timeout = 5 s }.");
        }

        foreach ((string[] settings, string reason) in Refused)
        {
            if (settings.FirstOrDefault(setting => Has(section.RootElement, setting)) is { } found)
            {
                throw root.Error($"{Name}.{found}", $"found a setting that cannot be changed: {reason}");
            }
        }

        return json;
    }

    private static bool Has(JsonElement section, string path)
    {
        foreach (string name in path.Split('.'))
        {
            if (section.ValueKind != JsonValueKind.Object || !section.TryGetProperty(name, out section))
            {
                return false;
            }
        }

        return true;
    }
}
