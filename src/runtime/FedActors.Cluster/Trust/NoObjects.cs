using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace FedActors.Cluster.Trust;

/// <summary>
/// Replaces Akka's JSON serializer, which would instantiate any type that a peer names. Akka instantiates it by reflection with
/// these parameters.
/// </summary>
internal sealed class NoObjects : Serializer
{
    public NoObjects(ExtendedActorSystem system, Config config)
        : base(system) => _ = config;

    /// <summary>The id of the Akka serializer that this one replaces.</summary>
    public override int Identifier => 1;

    public override bool IncludeManifest => false;

    public override byte[] ToBinary(object obj) => throw Refusal($"A message of type {obj.GetType()}");

    public override object FromBinary(byte[] bytes, Type type) => throw Refusal("A JSON-serialised object");

    private static ArgumentException Refusal(string what) => new(
        $"{what} cannot be sent between cluster members. Send text, numbers or bytes, or register a "
        + "SerializerWithStringManifest for it, with an id above 40, in akka.actor.serializers.");
}
