using System.Text.Json.Serialization.Metadata;

namespace FedActors.Reports.Summaries;

internal static class AnonymousJson
{
    /// <summary>Writes the anonymous types of reports, also in a program that has turned JSON's default reflection off.</summary>
    public static JsonSerializerOptions Options { get; } = new() { TypeInfoResolver = new DefaultJsonTypeInfoResolver() };
}
