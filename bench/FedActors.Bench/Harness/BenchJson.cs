using System.Text.Json;
using System.Text.Json.Serialization;

namespace FedActors.Bench.Harness;

/// <summary>The JSON options for rows and reports.</summary>
internal static class BenchJson
{
    /// <summary>One value per line, for output that the parent process reads.</summary>
    public static JsonSerializerOptions Lines { get; } = Options(indented: false);

    /// <summary>Indented, for the console and files.</summary>
    public static JsonSerializerOptions Pretty { get; } = Options(indented: true);

    private static JsonSerializerOptions Options(bool indented) => new(JsonSerializerDefaults.Web)
    {
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower) },
        WriteIndented = indented,
    };
}
