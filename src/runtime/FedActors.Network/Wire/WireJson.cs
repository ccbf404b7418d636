using System.Text.Encodings.Web;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;

namespace FedActors.Network.Wire;

/// <summary>Serialises and deserialises the protocol's records as JSON.</summary>
internal static partial class WireJson
{
    // Current messages nest three levels deep. Unknown fields from later versions may nest deeper.
    public const int DepthMax = 16;

    private static readonly JsonSerializerOptions s_options = new()
    {
        TypeInfoResolver = WireTypes.Default.WithAddedModifier(FieldRules.Apply),
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        // Frames are never embedded in HTML, so quotes and non-ASCII letters need no escaping.
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        AllowDuplicateProperties = false,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        MaxDepth = DepthMax,
    };

    [ThreadStatic]
    private static Utf8JsonWriter? s_writer;

    public static JsonTypeInfo ContractOf<T>() => s_options.GetTypeInfo(typeof(T));

    /// <summary>Writes a record.</summary>
    /// <returns>The number of bytes written.</returns>
    /// <exception cref="WireException">The record contains a number that JSON cannot represent.</exception>
    public static long Write(object record, IBufferWriter<byte> destination)
    {
        Utf8JsonWriter json = s_writer ??= new Utf8JsonWriter(destination, new JsonWriterOptions { Encoder = s_options.Encoder });
        json.Reset(destination);
        JsonSerializer.Serialize(json, record, s_options.GetTypeInfo(record.GetType()));
        json.Flush();
        return json.BytesCommitted;
    }

    public static T Read<T>(ReadOnlySpan<byte> utf8, string what) => (T)Read(utf8, typeof(T), what);

    /// <summary>Reads a record.</summary>
    /// <param name="what">The record's name in error messages.</param>
    public static object Read(ReadOnlySpan<byte> utf8, Type record, string what)
    {
        try
        {
            return JsonSerializer.Deserialize(utf8, s_options.GetTypeInfo(record)) ?? throw new JsonException("the text is not a JSON object");
        }
        catch (JsonException error)
        {
            throw Malformed(error, what);
        }
    }

    /// <summary>
    /// Builds the error for malformed JSON. The serializer wraps exceptions thrown by the JSON reader, whereas the serializer's
    /// own exceptions name the field.
    /// </summary>
    public static WireException Malformed(Exception error, string what) => new(Reasons.Malformed, $"{what}: " + (error.InnerException ?? error) switch
    {
        InvalidOperationException => "it contains a string that is not valid Unicode.",
        JsonException syntax when syntax != error || syntax.GetType() != typeof(JsonException) =>
            $"the text is not JSON, or is nested too deeply: {syntax.Message}",
        _ => $"{TypeName().Replace(error.Message, "").TrimEnd('.')}.",
    });

    // Removes .NET type names from errors, because they mean nothing to the peer's operators.
    [GeneratedRegex(" (for|of) type '[^']*'")]
    private static partial Regex TypeName();
}

/// <summary>
/// The protocol's records for the System.Text.Json source generator. <see cref="FieldRules"/> applies their validation
/// attributes.
/// </summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(WireMessage.Open))]
[JsonSerializable(typeof(AggregatorMessage.Hello))]
[JsonSerializable(typeof(AggregatorMessage.Goodbye))]
[JsonSerializable(typeof(AggregatorMessage.TaskAccepted))]
[JsonSerializable(typeof(AggregatorMessage.TaskDeclined))]
[JsonSerializable(typeof(AdvertiseKeysFrame))]
[JsonSerializable(typeof(SealedSharesFrame))]
[JsonSerializable(typeof(SurvivorSignatureFrame))]
[JsonSerializable(typeof(RevealedSharesFrame))]
[JsonSerializable(typeof(UpdateReadyFrame))]
[JsonSerializable(typeof(WelcomeTerms))]
[JsonSerializable(typeof(Refusal))]
[JsonSerializable(typeof(TrainTaskFrame))]
[JsonSerializable(typeof(ShareSecretsFrame))]
[JsonSerializable(typeof(MaskUpdateFrame))]
[JsonSerializable(typeof(SignSurvivorsFrame))]
[JsonSerializable(typeof(RevealSharesFrame))]
[JsonSerializable(typeof(ClientMessage.Answer))]
[JsonSerializable(typeof(ClientMessage.Cancel))]
[JsonSerializable(typeof(ClientMessage.RoundCommitted))]
[JsonSerializable(typeof(ReceiptFrame))]
[JsonSerializable(typeof(ShortReceipt))]
[JsonSerializable(typeof(ClientMessage.RunEnded))]
[JsonSerializable(typeof(ClientMessage.Superseded))]
[JsonSerializable(typeof(KeysAttachment))]
[JsonSerializable(typeof(SurvivorsAttachment))]
[JsonSerializable(typeof(SignaturesAttachment))]
[JsonSerializable(typeof(Problem))]
[JsonSerializable(typeof(UploadReceipt))]
internal sealed partial class WireTypes : JsonSerializerContext;
