using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace FedActors.Torch.Custom;

/// <summary>Converts a network's settings from and to the user's own types.</summary>
internal static class NetworkSettings
{
    /// <summary>It names its resolver, because a program may have turned the default off, as single-file programs do.</summary>
    public static JsonSerializerOptions Json { get; } = new() { TypeInfoResolver = new DefaultJsonTypeInfoResolver() };

    /// <summary>Returns a model file's settings, overridden by the properties of an object.</summary>
    /// <exception cref="ArgumentException">The overrides are not an object.</exception>
    public static JsonElement Merge(string? recorded, object? overrides)
    {
        JsonObject all = JsonNode.Parse(recorded ?? "{}")!.AsObject();
        if (JsonSerializer.SerializeToNode(overrides ?? new object(), Json) is not JsonObject given)
        {
            throw new ArgumentException("The settings must be an object, such as new { width = 32 }.");
        }

        Override(all, given);
        return JsonElement.Parse(all.ToJsonString());
    }

    private static void Override(JsonObject settings, JsonObject overrides)
    {
        foreach ((string name, JsonNode? value) in overrides)
        {
            if (settings[name] is JsonObject section && value is JsonObject inner)
            {
                Override(section, inner);
                continue;
            }

            settings[name] = value?.DeepClone();
        }
    }
}
