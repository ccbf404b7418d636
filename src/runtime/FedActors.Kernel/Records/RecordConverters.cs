namespace FedActors.Core.Records;

/// <summary>
/// JSON converters that write ids as numbers, digests as hexadecimal digits, and enum values as hyphenated names.
/// </summary>
internal static class RecordConverters
{
    internal abstract class Number<T>(Func<long, T> read, Func<T, long> write) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader json, Type type, JsonSerializerOptions options) => read(json.GetInt64());

        public override void Write(Utf8JsonWriter json, T value, JsonSerializerOptions options) => json.WriteNumberValue(write(value));
    }

    internal sealed class OfRound() : Number<RoundNumber>(value => new RoundNumber(checked((int)value)), round => round.Value);

    internal sealed class OfClient() : Number<ClientId>(value => new ClientId(checked((int)value)), client => client.Value);

    internal sealed class OfIncarnation() : Number<Incarnation>(value => new Incarnation(value), incarnation => incarnation.Value);

    internal sealed class OfEpoch() : Number<Epoch>(value => new Epoch(value), epoch => epoch.Value);

    internal sealed class OfInstant() : Number<Instant>(value => new Instant(value), moment => moment.Microseconds);

    internal sealed class OfTimeSpan() : Number<TimeSpan>(value => TimeSpan.FromMicroseconds(value), span => span.Ticks / TimeSpan.TicksPerMicrosecond);

    internal sealed class OfDigest : JsonConverter<Sha256Digest>
    {
        public override Sha256Digest Read(ref Utf8JsonReader json, Type type, JsonSerializerOptions options) => Sha256Digest.Parse(json.GetString() ?? "");

        public override void Write(Utf8JsonWriter json, Sha256Digest value, JsonSerializerOptions options)
        {
            Span<char> digits = stackalloc char[Sha256Digest.Digits];
            value.Write(digits);
            json.WriteStringValue(digits);
        }
    }

    internal sealed class OfGuid : JsonConverter<Guid>
    {
        public override Guid Read(ref Utf8JsonReader json, Type type, JsonSerializerOptions options) => Guid.ParseExact(json.GetString() ?? "", "N");

        public override void Write(Utf8JsonWriter json, Guid value, JsonSerializerOptions options) => json.WriteStringValue(value.ToString("N"));
    }

    /// <summary>
    /// Writes non-finite values, such as a diverged loss, as strings, because JSON numbers cannot represent them.
    /// </summary>
    internal sealed class OfMeasure : JsonConverter<double?>
    {
        // Null values never reach this converter, because unmeasured values are omitted from the JSON.
        public override bool HandleNull => true;

        public override double? Read(ref Utf8JsonReader json, Type type, JsonSerializerOptions options) =>
            json.TokenType == JsonTokenType.String ? double.Parse(json.GetString()!, NumberFormatInfo.InvariantInfo) : json.GetDouble();

        public override void Write(Utf8JsonWriter json, double? value, JsonSerializerOptions options)
        {
            if (double.IsFinite(value!.Value))
            {
                json.WriteNumberValue(value.Value);
            }
            else
            {
                json.WriteStringValue(value.Value.ToString(NumberFormatInfo.InvariantInfo));
            }
        }
    }

    internal sealed class Word<T>() : JsonStringEnumConverter<T>(JsonNamingPolicy.KebabCaseLower, allowIntegerValues: false)
        where T : struct, Enum;

    /// <summary>Flattens the fields of an update's task key into the update's JSON object.</summary>
    internal sealed class OfUpdate : JsonConverter<AcceptedUpdate>
    {
        public override AcceptedUpdate Read(ref Utf8JsonReader json, Type type, JsonSerializerOptions options) => JsonSerializer.Deserialize(ref json, RecordTypes.Default.FlatUpdate) is { } flat
            ? new AcceptedUpdate(
                new TaskKey(flat.Round, flat.Attempt, flat.Slot), flat.Client, flat.Incarnation, flat.Examples, flat.Weight, flat.Body, flat.Loss, flat.Took, flat.Trained) { Centres = flat.Centres }
            : throw new JsonException("an accepted update is null.");

        public override void Write(Utf8JsonWriter json, AcceptedUpdate update, JsonSerializerOptions options) => JsonSerializer.Serialize(
            json,
            new FlatUpdate(
                update.Key.Round, update.Key.Attempt, update.Key.Slot, update.Client, update.Incarnation, update.Examples, update.Weight, update.Body, update.Loss, update.Took, update.HandedIn, update.Centres),
            RecordTypes.Default.FlatUpdate);
    }
}

/// <summary>The JSON form of an accepted update in a record.</summary>
internal sealed record FlatUpdate(
    RoundNumber Round, int Attempt, int Slot, ClientId Client, Incarnation Incarnation, long Examples, long Weight, Sha256Digest Body,
    double? Loss = null, TimeSpan? Took = null, RoundNumber? Trained = null, int? Centres = null);
