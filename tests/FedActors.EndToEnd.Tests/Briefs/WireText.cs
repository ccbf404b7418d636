using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace FedActors.EndToEnd.Tests.Briefs;

/// <summary>Turns messages into paragraphs without what differs between two runs: a heading, and a line for each field.</summary>
internal static class WireText
{
    private static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    // Most briefs repeat these long fields, so each distinct value gets a paragraph of its own.
    private static readonly string[] SharedFields = ["description", "schema", "model", "settings"];

    private static readonly (string Pattern, string Replacement)[] Variables =
    [
        (@"(?m)^  version: \d+$", "  version: <version>"),
        (@"(?<=-)[0-9a-f]{8}(?="")", "<digest>"),
        (@"(?<=\d\.\d{3})\d{4,}", "..."),
        (@"""[A-Za-z0-9+/=]{40,}""", "<certificate>"),
    ];

    public static IEnumerable<string> FormatBrief(JsonObject brief)
    {
        // The field appears as soon as the seed node has the site's description, which may be before or after a repeated brief.
        var fields = brief.Where(field => field.Key != "lastRun").ToDictionary();
        foreach (string shared in SharedFields.Where(fields.ContainsKey))
        {
            yield return Format($"{shared} in a brief", fields[shared]!.AsObject());
            fields[shared] = "...";
        }

        yield return Format($"brief {brief["stage"]}", fields);
    }

    public static string FormatAnswer(JsonObject answer) => Format($"answer {NameKind(answer)}", answer);

    private static string NameKind(JsonObject answer) => answer switch
    {
        _ when answer["decision"] is { } decision => $"{decision}",
        _ when answer.ContainsKey("newWords") => "word offer",
        _ when answer.ContainsKey("hasScores") => "judged model",
        _ => "table",
    };

    private static string Format(string heading, IEnumerable<KeyValuePair<string, JsonNode?>> fields)
    {
        IEnumerable<string> lines = fields.Select(field => $"  {field.Key}: {field.Value?.ToJsonString(Readable)}");
        string text = string.Join('\n', lines.Prepend(heading));
        return Variables.Aggregate(text, (result, variable) => Regex.Replace(result, variable.Pattern, variable.Replacement));
    }
}
