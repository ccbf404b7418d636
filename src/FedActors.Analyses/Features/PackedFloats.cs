namespace FedActors.Analyses.Features;

/// <summary>Writes float32 values as one Base64 string, which is exact and far quicker than a list of numbers.</summary>
internal sealed class PackedFloats : JsonConverter<float[]>
{
    public override float[] Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        bool isPacked = reader.TokenType == JsonTokenType.String;
        return isPacked && reader.TryGetBytesFromBase64(out byte[]? bytes) ? Unpack(bytes) : throw new JsonException();
    }

    public override void Write(Utf8JsonWriter writer, float[] value, JsonSerializerOptions options) =>
        writer.WriteBase64StringValue(MemoryMarshal.AsBytes(value.AsSpan()));

    public static byte[] Pack(float[] values) => MemoryMarshal.AsBytes(values.AsSpan()).ToArray();

    public static float[] Unpack(byte[] bytes) => MemoryMarshal.Cast<byte, float>(bytes).ToArray();
}
