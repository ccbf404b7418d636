namespace FedActors.Network.Wire;

/// <summary>
/// The JSON converters that write each type of value and check the field's bounds when reading it. Records are handled by the
/// serializer.
/// </summary>
internal static class FieldConverters
{
    private delegate T Reader<T>(ref Utf8JsonReader json);

    public static JsonConverter? Of(Type type, FieldBounds field) => type switch
    {
        _ when Nullable.GetUnderlyingType(type) is { } inner => Of(inner, field) is { } value ? Make(typeof(OrNull<>), inner, value) : null,
        _ when type == typeof(int) => new Value<int>(field, (ref json) => (int)field.Whole(ref json, int.MaxValue), (json, value) => json.WriteNumberValue(value)),
        _ when type == typeof(long) => new Value<long>(field, (ref json) => field.Whole(ref json, long.MaxValue), (json, value) => json.WriteNumberValue(value)),
        _ when type == typeof(ulong) => new Value<ulong>(field, field.Digits, (json, value) => WriteText(json, value)),
        _ when type == typeof(double) => new Value<double>(field, field.Finite, (json, value) => json.WriteNumberValue(Finite(value, field))),
        _ when type == typeof(float) => new Value<float>(field, (ref json) => Single(ref json, field), (json, value) => json.WriteNumberValue(Finite(value, field))),
        _ when type == typeof(bool) => new Value<bool>(field, (ref json) => json.TokenType is JsonTokenType.True or JsonTokenType.False ? json.GetBoolean() : throw field.Refused("true or false"), (json, value) => json.WriteBooleanValue(value)),
        _ when type == typeof(string) => new Value<string>(field, field.Text, (json, value) => json.WriteStringValue(field.IsSentence ? Cut(value) : value)),
        _ when type == typeof(byte[]) => new Value<byte[]>(field, field.Bytes, (json, value) => json.WriteBase64StringValue(value)),
        _ when type == typeof(Guid) => new Value<Guid>(field, field.Hex128, (json, value) => WriteText(json, value, "N")),
        _ when type == typeof(Sha256Digest) => new Value<Sha256Digest>(field, field.Digest, Write),
        _ when type == typeof(RoundNumber) => new Value<RoundNumber>(field, (ref json) => new((int)field.Whole(ref json, int.MaxValue)), (json, value) => json.WriteNumberValue(value.Value)),
        _ when type == typeof(ClientId) => new Value<ClientId>(field, (ref json) => new((int)field.Whole(ref json, int.MaxValue)), (json, value) => json.WriteNumberValue(value.Value)),
        _ when type == typeof(Incarnation) => new Value<Incarnation>(field, (ref json) => new(field.Whole(ref json, long.MaxValue)), (json, value) => json.WriteNumberValue(value.Value)),
        _ when type == typeof(Epoch) => new Value<Epoch>(field, (ref json) => new(field.Whole(ref json, long.MaxValue)), (json, value) => json.WriteNumberValue(value.Value)),
        _ when type == typeof(EnclosedBody) => new Value<EnclosedBody>(field, (ref json) => new(field.Bytes(ref json)), (json, value) => json.WriteBase64StringValue(value.File.Span)),
        _ when type == typeof(ClassWeights) => new Weights(new ListOf<double>((JsonConverter<double>)Of(typeof(double), field.OfElement())!, field)),
        _ when type.IsEnum => Make(typeof(Word<>), type, field),
        _ when type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlyList<>) =>
            Make(typeof(ListOf<>), type.GenericTypeArguments[0], Of(type.GenericTypeArguments[0], field.OfElement()), field),
        _ when type.Namespace?.StartsWith(nameof(FedActors), StringComparison.Ordinal) == true => Make(typeof(Record<>), type),
        _ => null,
    };

    private static JsonConverter Make(Type converter, Type of, params object?[] arguments) =>
        (JsonConverter)Activator.CreateInstance(converter.MakeGenericType(of), arguments)!;

    private static double Finite(double value, FieldBounds field) => double.IsFinite(value) ? value
        : throw new WireException(Reasons.Malformed, $"\"{field.Name}\" is {value}; only finite numbers can be sent.");

    /// <summary>
    /// Rejects a number that is not exactly representable as float32. Digests are computed over the value's bits, which could
    /// otherwise differ between the two sides.
    /// </summary>
    private static float Single(ref Utf8JsonReader json, FieldBounds field) =>
        field.Finite(ref json) is var value && (float)value == value ? (float)value : throw field.Refused("a number that float32 holds exactly");

    private static string Cut(string text) =>
        text.Length <= WireLimits.DetailMax ? text : string.Concat(text.AsSpan(0, WireLimits.DetailMax - 4), " ...");

    private static void WriteText<T>(Utf8JsonWriter json, T value, ReadOnlySpan<char> format = default)
        where T : IUtf8SpanFormattable
    {
        Span<byte> text = stackalloc byte[32];
        Invariant.Require(value.TryFormat(text, out int length, format, CultureInfo.InvariantCulture));
        json.WriteStringValue(text[..length]);
    }

    private static void Write(Utf8JsonWriter json, Sha256Digest digest)
    {
        Span<byte> bytes = stackalloc byte[Sha256Digest.Digits / 2], hex = stackalloc byte[Sha256Digest.Digits];
        digest.CopyTo(bytes);
        Convert.TryToHexStringLower(bytes, hex, out _);
        json.WriteStringValue(hex);
    }

    private sealed class Value<T>(FieldBounds field, Reader<T> read, Action<Utf8JsonWriter, T> write) : JsonConverter<T>
    {
        // Handle null here, so that the error names the field if null is not allowed.
        public override bool HandleNull => true;

        public override T Read(ref Utf8JsonReader json, Type type, JsonSerializerOptions options) =>
            json.TokenType == JsonTokenType.Null && field.IsOptional ? field.Absent is T absent ? absent : default! : read(ref json);

        public override void Write(Utf8JsonWriter json, T value, JsonSerializerOptions options) => write(json, value);
    }

    private sealed class OrNull<T>(JsonConverter<T> value) : JsonConverter<T?> where T : struct
    {
        public override T? Read(ref Utf8JsonReader json, Type type, JsonSerializerOptions options) => value.Read(ref json, typeof(T), options);

        public override void Write(Utf8JsonWriter json, T? written, JsonSerializerOptions options) => value.Write(json, written!.Value, options);
    }

    /// <summary>Converts an enumeration to and from its kebab-case names.</summary>
    private sealed class Word<T>(FieldBounds field) : JsonConverter<T> where T : struct, Enum
    {
        private static readonly T[] s_values = Enum.GetValues<T>();

        private readonly string[] _words = field.Words ?? [.. s_values.Select(value => JsonNamingPolicy.KebabCaseLower.ConvertName($"{value}"))];

        public override bool HandleNull => true;

        public override T Read(ref Utf8JsonReader json, Type type, JsonSerializerOptions options) =>
            json.TokenType == JsonTokenType.Null && field.IsOptional ? default : s_values[field.Word(ref json, _words)];

        public override void Write(Utf8JsonWriter json, T value, JsonSerializerOptions options) => json.WriteStringValue(_words[Array.IndexOf(s_values, value)]);
    }

    /// <summary>
    /// Converts a nested record. The serializer's default path is equivalent, but allocates a stack for each message.
    /// </summary>
    private sealed class Record<T> : JsonConverter<T>
    {
        private JsonConverter<T>? _own;

        public override T? Read(ref Utf8JsonReader json, Type type, JsonSerializerOptions options) => Own(options).Read(ref json, type, options);

        public override void Write(Utf8JsonWriter json, T value, JsonSerializerOptions options) => Own(options).Write(json, value, options);

        private JsonConverter<T> Own(JsonSerializerOptions options) => _own ??= (JsonConverter<T>)options.GetTypeInfo(typeof(T)).Converter;
    }

    private sealed class ListOf<T>(JsonConverter<T> element, FieldBounds field) : JsonConverter<IReadOnlyList<T>>
    {
        public override IReadOnlyList<T> Read(ref Utf8JsonReader json, Type type, JsonSerializerOptions options)
        {
            if (json.TokenType != JsonTokenType.StartArray)
            {
                throw field.Refused("an array");
            }

            var list = new List<T>();
            while (json.Read() && json.TokenType != JsonTokenType.EndArray)
            {
                if (list.Count == field.CountMax)
                {
                    throw new JsonException($"\"{field.Name}\" has more than {field.CountMax} elements");
                }

                list.Add(json.TokenType == JsonTokenType.Null && !element.HandleNull ? throw field.Refused(
                    "an array without null elements") : element.Read(ref json, typeof(T), options)!);
            }

            return list;
        }

        public override void Write(Utf8JsonWriter json, IReadOnlyList<T> list, JsonSerializerOptions options)
        {
            json.WriteStartArray();
            for (int i = 0; i < list.Count; i++)
            {
                element.Write(json, list[i], options);
            }

            json.WriteEndArray();
        }
    }

    private sealed class Weights(ListOf<double> list) : JsonConverter<ClassWeights>
    {
        public override ClassWeights Read(ref Utf8JsonReader json, Type type, JsonSerializerOptions options) => new(list.Read(ref json, type, options));

        public override void Write(Utf8JsonWriter json, ClassWeights weights, JsonSerializerOptions options) => list.Write(json, weights.Numbers, options);
    }
}
