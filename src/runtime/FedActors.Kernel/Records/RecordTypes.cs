namespace FedActors.Core.Records;

/// <summary>The JSON serialisation of records and receipts. The output is hashed and stored.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    IgnoreReadOnlyProperties = true,
    NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    Converters =
    [
        typeof(RecordConverters.OfRound), typeof(RecordConverters.OfClient), typeof(RecordConverters.OfIncarnation), typeof(RecordConverters.OfEpoch), typeof(RecordConverters.OfInstant), typeof(RecordConverters.OfTimeSpan),
        typeof(RecordConverters.OfDigest), typeof(RecordConverters.OfMeasure), typeof(RecordConverters.OfGuid), typeof(RecordConverters.OfUpdate),
        typeof(RecordConverters.Word<PrivacyMechanism>), typeof(RecordConverters.Word<AccountantKind>), typeof(RecordConverters.Word<ModelMeasure>),
        typeof(RecordConverters.Word<RingKind>),
    ])]
[JsonSerializable(typeof(RoundRecord))]
[JsonSerializable(typeof(FlatUpdate))]
[JsonSerializable(typeof(CountersignedText))]
[JsonSerializable(typeof(RoundText<Sha256Digest>))]
[JsonSerializable(typeof(RoundText<byte[]>))]
internal sealed partial class RecordTypes : JsonSerializerContext
{
    /// <summary>Whether the exception was caused by malformed input.</summary>
    public static bool IsOfInput(Exception error) => error is JsonException or KeyNotFoundException or InvalidOperationException or FormatException or OverflowException;
}
