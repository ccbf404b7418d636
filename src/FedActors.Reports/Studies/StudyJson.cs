using System.Text.Json.Nodes;

namespace FedActors.Reports.Studies;

/// <summary>A study's result in the <c>--json</c> format of <c>run</c>, <c>simulate</c> and <c>results</c>.</summary>
internal static class StudyJson
{
    /// <summary>Writes the properties into the writer's current object.</summary>
    public static void WriteTo(Utf8JsonWriter json, StudyResult result)
    {
        foreach ((string name, JsonNode? value) in ToObject(result))
        {
            json.WritePropertyName(name);
            value!.WriteTo(json);
        }
    }

    /// <summary>
    /// Converts the result. The <c>analysis</c> property repeats the first analysis that has terms, or the first analysis if
    /// none has.
    /// </summary>
    public static JsonObject ToObject(StudyResult result)
    {
        static JsonNode? Of(AnalysisResult analysis) =>
            JsonSerializer.SerializeToNode(analysis, ResultJson.Default.AnalysisResult);
        return new JsonObject
        {
            ["analysis"] = Of(result.Analyses.FirstOrDefault(analysis => analysis.Terms is { Count: > 0 }) ?? result.Analyses[0]),
            ["analyses"] = new JsonArray([.. result.Analyses.Select(Of)]),
            ["participants"] = JsonSerializer.SerializeToNode(result.Participants, ResultJson.Default.Participants),
            ["study"] = JsonSerializer.SerializeToNode(result.Study, ResultJson.Default.Study),
        };
    }
}
