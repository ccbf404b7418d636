using System.Text.Encodings.Web;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace FedActors.Cli.Arguments;

/// <summary>Builds and prints the <c>--json</c> output of commands that have no result type.</summary>
internal static class JsonAnswer
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Prints one JSON object if <c>--json</c> is given, and the text lines otherwise.</summary>
    public static void Print(ParseResult parsed, Func<JsonObject> answer, params IEnumerable<string> lines)
    {
        foreach (string line in parsed.WantsJson ? [answer().ToJsonString(Indented)] : lines)
        {
            Console.Out.WriteLine(line);
        }
    }

    public static void Print<TAnswer>(TAnswer answer, JsonTypeInfo<TAnswer> type) => Console.Out.WriteLine(JsonSerializer.Serialize(answer, type));

    public static string Word(PeerRole role) => role.ToString().ToLowerInvariant();

    /// <summary>Adds the property unless its value is null.</summary>
    public static JsonObject And(this JsonObject json, string name, JsonNode? value)
    {
        if (value is not null)
        {
            json.Add(name, value);
        }

        return json;
    }

    /// <summary>Adds nothing unless the run is a successor.</summary>
    public static JsonObject AddVerdict(this JsonObject json, string? predecessor, RunVerdict? verdict) => json
        .And("predecessor", predecessor).And("verdict", JsonSerializer.SerializeToNode(verdict, AdminJson.Default.RunVerdict));

    public static JsonArray List<T>(IEnumerable<T> items, Func<T, JsonNode?> write) => [.. items.Select(write)];

    public static JsonObject Certificate(this JsonObject json, IssuedCertificate certificate) => json
        .And("name", certificate.Name)
        .And("role", Word(certificate.Role))
        .And("number", certificate.Number)
        .And("hosts", certificate.Hosts.Count > 0 ? List(certificate.Hosts, host => host) : null)
        .And("state", certificate.StateAt(DateTimeOffset.UtcNow))
        .And("serial", certificate.Serial)
        .And("notBefore", certificate.NotBefore)
        .And("notAfter", certificate.NotAfter)
        .And("thumbprint", certificate.Thumbprint)
        .And("root", certificate.Root)
        .And("revokedAt", certificate.RevokedAt)
        .And("reason", certificate.RevokedAt is null ? null : certificate.RevocationReason);
}
