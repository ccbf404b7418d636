namespace FedActors.Analyses.Studies;

/// <summary>Parses a run's queries. Most differ only in their analyses, so the rest is reused. Not thread-safe.</summary>
internal sealed class StudyQueryReader
{
    private (byte[] Before, byte[] After, StudyQuery Query)? _last;

    /// <exception cref="JsonException">The text is not a query.</exception>
    public StudyQuery Read(ReadOnlySpan<byte> query)
    {
        if (_last is var (before, after, last) && query.StartsWith(before) && query[before.Length..].EndsWith(after))
        {
            return last with { Analyses = AnalysesIn(JsonElement.Parse(query[before.Length..^after.Length])) };
        }

        StudyQuery asked = JsonSerializer.Deserialize(query, StudyMessages.Default.StudyQuery) ?? throw new JsonException();
        byte[] start = [.. "{\"study\":"u8, .. JsonMarshal.GetRawUtf8Value(asked.Study), .. ",\"analyses\":"u8];
        _last = query.StartsWith(start) ? (start, AfterValue(query[start.Length..]), asked) : null;
        return asked;
    }

    private static JsonElement?[] AnalysesIn(JsonElement list)
    {
        int count = list.ValueKind == JsonValueKind.Array ? list.GetArrayLength() : throw new JsonException();
        var analyses = new JsonElement?[count];
        for (int i = 0; i < analyses.Length; i++)
        {
            analyses[i] = list[i].ValueKind == JsonValueKind.Null ? null : list[i];
        }

        return analyses;
    }

    private static byte[] AfterValue(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json);
        reader.Read();
        reader.Skip();
        return json[(int)reader.BytesConsumed..].ToArray();
    }
}
