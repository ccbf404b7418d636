using System.Text.Encodings.Web;

namespace FedActors.Sites.Records;

/// <summary>
/// Formats a site's records for display. The records contain operator input, so they are sanitised for terminals and web pages.
/// </summary>
internal static class SiteText
{
    private static readonly JsonWriterOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Time(DateTimeOffset time) =>
        time == default ? "unknown time" : time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);

    /// <summary>Returns a short label for the entry's event.</summary>
    public static string Event(SiteLogEntry entry) =>
        entry.Event == SiteLogEvent.Release ? "left the site" : SettingType.Kebab(entry.Event);

    /// <summary>Formats the entry's fields other than its time, run, summary and values.</summary>
    public static string Details(SiteLogEntry entry) => string.Join(", ", new[]
    {
        entry.Event == SiteLogEvent.Damaged ? null : entry.Kind,
        entry.Decision,
        entry.DataSet is { } set and not SiteRequest.DefaultDataSet ? $"data set {set}" : null,
        entry.Round is { } round ? $"round {round}" : null,
        entry.Bytes is { } bytes ? $"{bytes} bytes" : null,
        entry.Masked is { } masked ? masked ? "masked" : "not masked" : null,
        entry.Digest is { } digest ? $"digest {RequestStatus.Shorten(digest)}" : null,
    }.OfType<string>());

    /// <summary>
    /// Formats an entry's contents and values. The log holds the values of a masked message as they were before masking.
    /// </summary>
    public static IEnumerable<string> Values(SiteLogEntry entry)
    {
        IEnumerable<string> contents = (entry.Contents ?? []).Select(text => $"* {SafeText.Line(text)}");
        string[] heading = entry.Masked == true ? ["values before masking:"] : [];
        return entry.Values is { } values ? [.. contents, .. heading, .. Values(values)] : contents;
    }

    /// <summary>
    /// Formats disclosed values as indented lines that are safe to display, with the scalar fields of each object on one line.
    /// </summary>
    public static IEnumerable<string> Values(JsonElement value, string indent = "")
    {
        if (IsFlat(value))
        {
            return [indent + SafeText.Line(Flat(value))];
        }

        if (value.ValueKind == JsonValueKind.Array)
        {
            return value.EnumerateArray().SelectMany(item => Values(item, indent));
        }

        ILookup<bool, JsonProperty> fields = value.EnumerateObject().ToLookup(field => IsFlat(field.Value));
        string flat = SafeText.Line(string.Join("; ", fields[true].Select(field => $"{field.Name}: {Flat(field.Value)}")));
        string inner = flat.Length > 0 && indent.Length > 0 ? $"{indent}  " : indent;
        return fields[false].SelectMany(field => Values(field.Value, $"{inner}  ").Prepend($"{inner}{SafeText.Line(field.Name)}:"))
            .Prepend(indent + flat).Skip(flat.Length > 0 ? 0 : 1);
    }

    /// <summary>Formats a value as JSON without escaping non-ASCII letters.</summary>
    public static string Json(JsonElement value)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(bytes, Readable))
        {
            value.WriteTo(json);
        }

        return Encoding.UTF8.GetString(bytes.WrittenSpan);
    }

    private static bool IsFlat(JsonElement value) =>
        value.ValueKind == JsonValueKind.Array ? value.EnumerateArray().All(IsFlat) : value.ValueKind != JsonValueKind.Object;

    private static string Flat(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Array => $"[{string.Join(", ", value.EnumerateArray().Select(Flat))}]",
        JsonValueKind.String => value.GetString()!,
        _ => value.GetRawText(),
    };
}
