using System.Runtime.Serialization;
using Akka.Actor.Setup;
using Akka.Actor;
using Akka.Serialization;
using Akka.Util;

namespace FedActors.Cluster.Messages;

/// <summary>
/// Serialises messages as JSON under a type name that both sides have registered. Only registered types are ever instantiated,
/// whatever the sender specifies. Akka instantiates it by reflection with this parameter.
/// </summary>
internal sealed class NamedMessages : SerializerWithStringManifest
{
    // The names of newer message types have a prefix, so that they cannot collide with a host program's existing type names.
    private static readonly Dictionary<Type, string> Ours = new()
    {
        [typeof(GetRunState)] = "GetRunState",
        [typeof(RunState)] = "RunState",
        [typeof(ListRuns)] = "fedactors.ListRuns",
        [typeof(RunList)] = "fedactors.RunList",
        [typeof(FeedRequest)] = "fedactors.FeedRequest",
        [typeof(FeedReply)] = "fedactors.FeedReply",
    };

    private static readonly JsonSerializerOptions Strict = new()
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        TypeInfoResolver = new System.Text.Json.Serialization.Metadata.DefaultJsonTypeInfoResolver(),
    };

    private readonly Dictionary<string, Type> _types = [];

    /// <summary>Creates the serializer, including the <see cref="MessageTypes"/> that the actor system was set up with.</summary>
    /// <exception cref="ArgumentException">Two types have the same name.</exception>
    public NamedMessages(ExtendedActorSystem system)
        : base(system)
    {
        Option<MessageTypes> own = system.Settings.Setup.Get<MessageTypes>();
        foreach (Type type in Ours.Keys.Union(own.HasValue ? own.Value.All : []))
        {
            if (!_types.TryAdd(NameOf(type), type))
            {
                throw new ArgumentException($"Two message types are named {type.Name}: {_types[type.Name]} and {type}. Cluster "
                    + "members identify a message by its type name without the namespace; rename one.");
            }
        }
    }

    /// <summary>Akka reserves serializer identifiers up to 40.</summary>
    public override int Identifier => 1500;

    public override string Manifest(object obj) => _types.GetValueOrDefault(NameOf(obj.GetType())) == obj.GetType()
        ? NameOf(obj.GetType())
        : throw new SerializationException(
            $"A message of type {obj.GetType()} cannot be sent between cluster members. Register it on both sides, for example "
            + $"akka.WithMessages(typeof({obj.GetType().Name})), or send text, numbers or bytes.");

    public override byte[] ToBinary(object obj) => JsonSerializer.SerializeToUtf8Bytes(obj, _types[Manifest(obj)], Strict);

    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (!_types.TryGetValue(manifest, out Type? type))
        {
            throw new SerializationException($"Unknown message type '{ShownText.Shorten(manifest, 100)}'; the "
                + $"registered types are {string.Join(", ", _types.Keys.Where(name => !name.Contains('.')))}.");
        }

        try
        {
            return JsonSerializer.Deserialize(bytes, type, Strict) ?? throw new JsonException("The message is null.");
        }
        catch (Exception error)
        {
            // Catch every exception, because the message type's constructor can throw too.
            throw new SerializationException($"The message {manifest} does not match the type registered here: {error.Message}");
        }
    }

    private static string NameOf(Type type) => Ours.GetValueOrDefault(type) ?? type.Name;
}

/// <summary>The host program's message types that can be sent between members. Both sides must register the same types.</summary>
/// <param name="types">JSON-serialisable records, each identified by its type name without the namespace.</param>
internal sealed class MessageTypes(params IEnumerable<Type> types) : Setup
{
    public IReadOnlyList<Type> All { get; } = [.. types.Distinct()];
}
