using System.Text.Json.Serialization.Metadata;

namespace FedActors.Network.Server;

/// <summary>What a route accepts and answers. Every route needs it as metadata, for the OpenAPI description.</summary>
/// <param name="Answer">The body of a successful response; null for a WebSocket.</param>
/// <param name="Body">The body of a POST or PUT request; null if there is none.</param>
/// <param name="Query">The names of the query parameters.</param>
internal sealed record RouteShape(RouteBody? Answer, RouteBody? Body = null, params string[] Query)
{
    /// <summary>The path to describe instead of a pattern whose parameter spans segments, which OpenAPI cannot express.</summary>
    public string? Path { get; init; }

    /// <summary>Whether status 503 can have the usual answer instead of a problem.</summary>
    public bool AnswersIfUnavailable { get; init; }
}

/// <summary>The media type of a request or response and, for JSON, the contract that serialises it.</summary>
internal sealed record RouteBody(string MediaType, JsonTypeInfo? Contract = null)
{
    public static RouteBody Bytes { get; } = new("application/octet-stream");

    /// <summary>A JSON object whose keys depend on the run or the release.</summary>
    public static RouteBody AnyObject => AdminJson.Default.JsonDocument;

    public static implicit operator RouteBody(JsonTypeInfo contract) => new("application/json", contract);
}
