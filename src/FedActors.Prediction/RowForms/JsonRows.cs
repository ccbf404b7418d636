using System.Text.Json.Nodes;

namespace FedActors.RowForms;

/// <summary>Reads JSON as the values that it was serialised from.</summary>
internal static class JsonRows
{
    /// <exception cref="UnusableRowException">The row is no JSON object.</exception>
    public static KeyValuePair<string, object?>[] ListProperties(object row)
    {
        JsonElement json = ToElement(row);
        return json.ValueKind switch
        {
            JsonValueKind.Object => Decode(() =>
                json.EnumerateObject().Select(each => new KeyValuePair<string, object?>(each.Name, each.Value)).ToArray()),
            var kind => throw new UnusableRowException($"the row has the JSON type {kind}; expected an object."),
        };
    }

    /// <summary>Returns the elements of an array, and anything else as one row.</summary>
    public static JsonElement[] Split(JsonElement rows) =>
        rows.ValueKind == JsonValueKind.Array ? [.. rows.EnumerateArray()] : [rows];

    public static JsonElement ToElement(object json) => json switch
    {
        string text => Decode(() => JsonElement.Parse(text)),
        JsonNode node => Decode(() => JsonElement.Parse(node.ToJsonString())),
        JsonDocument document => document.RootElement,
        _ => (JsonElement)json,
    };

    public static object? ReadValue(JsonElement value, string member) => value.ValueKind switch
    {
        JsonValueKind.Null or JsonValueKind.Undefined => null,
        JsonValueKind.True or JsonValueKind.False => value.GetBoolean(),
        JsonValueKind.Number when value.TryGetInt64(out long whole) => whole,
        JsonValueKind.Number => ReadNumber(value, member),
        JsonValueKind.String => Decode(() => ReadText(value)),
        JsonValueKind.Array => value.EnumerateArray().Select(each => ReadNumber(each, member)).ToArray(),
        _ => throw new UnusableRowException(RowValues.DescribeUnsupported(member, typeof(JsonObject))),
    };

    private static double ReadNumber(JsonElement value, string member) => value.ValueKind switch
    {
        JsonValueKind.Null => double.NaN,
        JsonValueKind.String when value.ValueEquals("NaN") => double.NaN,
        JsonValueKind.Number when value.TryGetDouble(out double number) && double.IsFinite(number) => number,
        JsonValueKind.Number => throw new UnusableRowException($"{member} has a number that is too large."),
        var kind => throw new UnusableRowException($"{member} has an element of the JSON type {kind}; expected numbers."),
    };

    private static object? ReadText(JsonElement value)
    {
        if (!value.TryGetDateTime(out DateTime time))
        {
            return value.GetString();
        }

        // A time with an offset has been converted to this machine's zone.
        return time.Kind == DateTimeKind.Local ? (object)value.GetDateTimeOffset() : time;
    }

    private static T Decode<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            throw new UnusableRowException($"the row is not valid JSON: {error.Message}");
        }
    }
}
