using System.Text.Json.Nodes;

namespace FedActors.Reports.Studies;

/// <summary>A study's result as <c>--json</c> prints it, in <c>run</c>, <c>simulate</c> and <c>results</c> alike.</summary>
internal static class StudyJson
{
    /// <summary>Writes the properties into an object that is open.</summary>
    public static void WriteTo(Utf8JsonWriter json, StudyResult result)
    {
        foreach ((string name, JsonNode? value) in ToObject(result))
        {
            json.WritePropertyName(name);
            value!.WriteTo(json);
        }
    }

    /// <summary><c>analysis</c> repeats the first analysis that has terms, or else the first.</summary>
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
