using System.Text.Json.Nodes;

namespace FedActors.Sites.Exit;

/// <summary>Formats a site's answer to a query for the site's log.</summary>
internal static class AnswerText
{
    // Limits on the values and fields in a log entry. Large matrices, histograms and validation results are abbreviated, but
    // the logged digest covers all values.
    private const int ValuesMax = 32, FieldsMax = 24;

    public static JsonObject Of(SumLayout layout, long[] answer)
    {
        var reader = new SumReader(layout, answer);
        var fields = new JsonObject(
            layout.Fields.Take(FieldsMax).Select(field => KeyValuePair.Create(field.Name, Of(field, reader))));
        if (layout.Fields.Count > FieldsMax)
        {
            fields["further fields"] = layout.Fields.Count - FieldsMax;
        }

        return fields;
    }

    private static JsonNode? Of(AnswerField field, SumReader reader)
    {
        if (field.Length > ValuesMax)
        {
            return $"{field.Length} values";
        }

        JsonNode[] values = field.Kind == FieldKind.Exact ? [.. reader.Values(field.Name).Select(value => (JsonNode)value)]
            : [.. reader.Integers(field.Name).Select(value => (JsonNode)value)];
        return values is [var one] ? one : new JsonArray(values);
    }
}
