namespace FedActors.Configuration;

/// <summary>
/// The <c>akka</c> section of a seed node or node. It accepts any Akka.NET setting except those that secure the communication
/// between cluster members.
/// </summary>
internal static class AkkaSettings
{
    private const string Name = "akka";

    // A program may register serializers in AddAkka, but a file may not.
    private static readonly (string[] Settings, string Reason) OfSerializers =
        (["actor.serializers", "actor.serialization-bindings", "actor.serialization-identifiers"],
            "a serializer determines which objects another cluster member can create in this process. Register your own "
            + "messages in the program instead, with akka.WithMessages (docs/reference/dotnet.md#hosting).");

    private static readonly (string[] Settings, string Reason)[] OfCluster =
    [
        (["actor.provider", "remote.enabled-transports", "remote.fed", "remote.dot-netty"],
            "cluster members communicate only over the connection between a node and its seed node. Remove this setting."),
        (["cluster.roles"], "a cluster member's role comes from its certificate. Remove this setting."),
        (["cluster.seed-nodes", "cluster.downing-provider-class", "cluster.split-brain-resolver", "cluster.run-coordinated-shutdown-when-down", "cluster.failure-detector.implementation-class"],
            "the seed nodes manage cluster membership, using the lease in their store. Remove this setting."),
    ];

    public static SettingEntry Entry { get; } = new(
        Name,
        "Akka.NET settings for the actor system through which this process joins the cluster, for example actor.ask-timeout = "
        + "5 s or loglevel = INFO. They override the values that FedActors sets. Serializers, transports, roles and membership "
        + "management cannot be changed.",
        "Akka.NET section", "{}", [])
    {
        Scope = SettingScope.Of(SettingPlace.Seed | SettingPlace.Region) | (Scopes.Nodes & Scopes.Written("node.membership", NodeMembership.Member, NodeMembership.Member)),
        IsDefault = root => root.Json(Name) == "{}",
    };

    /// <exception cref="HoconException">The section contains a setting that cannot be changed.</exception>
    public static string Read(ConfigSection root)
    {
        string json = root.Json(Name) ?? "{}";
        using JsonDocument section = JsonDocument.Parse(json);
        if (section.RootElement.ValueKind != JsonValueKind.Object)
        {
            throw root.Error(Name,
                "found a value; expected a section in braces, for example akka { actor.ask-timeout = 5 s }.");
        }

        foreach ((string[] settings, string reason) in OfCluster.Prepend(OfSerializers))
        {
            if (settings.FirstOrDefault(setting => Has(section.RootElement, setting)) is { } found)
            {
                throw root.Error($"{Name}.{found}", $"found a setting that cannot be changed: {reason}");
            }
        }

        return json;
    }

    /// <summary>Returns why a setting of the transport or the membership cannot be changed, or null for any other.</summary>
    /// <param name="isWithin">Whether the setting has the given path, or lies in that section.</param>
    public static string? FindClusterReason(Func<string, bool> isWithin) =>
        OfCluster.FirstOrDefault(refused => refused.Settings.Any(setting => isWithin($"{Name}.{setting}"))).Reason;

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
