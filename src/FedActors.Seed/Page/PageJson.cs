using System.Text.Json.Serialization.Metadata;

namespace FedActors.Seed.Page;

/// <summary>Writes the dashboard's data by reflection: generated code would be large, and start-up does not need it.</summary>
internal static class PageJson
{
    public static JsonSerializerOptions Options { get; } = new(JsonSerializerDefaults.Web)
    {
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals, TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
    };
}
