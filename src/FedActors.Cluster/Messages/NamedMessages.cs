using System.Runtime.Serialization;
using Akka.Actor.Setup;
using Akka.Actor;
using Akka.Serialization;
using Akka.Util;

namespace FedActors.Cluster.Messages;

/// <summary>
/// Writes messages as JSON with a name that both sides have for the type. Whoever reads makes objects of the registered types and of no other, whatever the
/// sender says. Akka makes it by its name, with this parameter.
/// </summary>
internal sealed class NamedMessages : SerializerWithStringManifest
{
    // Later messages have a prefix, so that they take no name that a program may use already.
    private static readonly Dictionary<Type, string> Ours = new()
    {
        [typeof(GetRunState)] = "GetRunState",
        [typeof(RunState)] = "RunState",
        [typeof(ListRuns)] = "fedactors.ListRuns",
        [typeof(RunList)] = "fedactors.RunList",
        [typeof(FeedRequest)] = "fedactors.FeedRequest",
        [typeof(FeedReply)] = "fedactors.FeedReply",
    };

    private static readonly JsonSerializerOptions Strict = new() { RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true };

    private readonly Dictionary<string, Type> _types = [];

    /// <summary>The serializer of an actor system that was made with any <see cref="MessageTypes"/>.</summary>
    /// <exception cref="ArgumentException">Two types have one name.</exception>
    public NamedMessages(ExtendedActorSystem system)
        : base(system)
    {
        Option<MessageTypes> own = system.Settings.Setup.Get<MessageTypes>();
        foreach (Type type in Ours.Keys.Union(own.HasValue ? own.Value.All : []))
        {
            if (!_types.TryAdd(NameOf(type), type))
            {
                throw new ArgumentException($"Two messages are called {type.Name}: {_types[type.Name]} and {type}. Between members a message is known by its name without the namespace; rename one.");
            }
        }
    }

    /// <summary>Akka keeps the numbers up to 40 for itself.</summary>
    public override int Identifier => 1500;

    public override string Manifest(object obj) => _types.GetValueOrDefault(NameOf(obj.GetType())) == obj.GetType()
        ? NameOf(obj.GetType())
        : throw new SerializationException(
            $"A message of the type {obj.GetType()} does not travel between members. Register it on both sides, for example akka.WithMessages(typeof({obj.GetType().Name})), or send text, numbers or bytes.");

    public override byte[] ToBinary(object obj) => JsonSerializer.SerializeToUtf8Bytes(obj, _types[Manifest(obj)], Strict);

    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (!_types.TryGetValue(manifest, out Type? type))
        {
            throw new SerializationException($"No message is registered here as '{ShownText.Shorten(manifest, 100)}'; registered are {string.Join(", ", _types.Keys.Where(name => !name.Contains('.')))}.");
        }

        try
        {
            return JsonSerializer.Deserialize(bytes, type, Strict) ?? throw new JsonException("It is null.");
        }
        catch (Exception error)
        {
            // Also what the type's own constructor objects to.
            throw new SerializationException($"The message {manifest} is not as it is registered here: {error.Message}");
        }
    }

    private static string NameOf(Type type) => Ours.GetValueOrDefault(type) ?? type.Name;
}

/// <summary>The messages of a program's own that travel between members: the same on both sides.</summary>
/// <param name="types">Records whose properties JSON can hold; each is known by its name without the namespace.</param>
internal sealed class MessageTypes(params IEnumerable<Type> types) : Setup
{
    public IReadOnlyList<Type> All { get; } = [.. types.Distinct()];
}
