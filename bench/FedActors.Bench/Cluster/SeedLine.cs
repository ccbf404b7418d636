using System.Text.Json;

namespace FedActors.Bench.Cluster;

/// <param name="Happened">The event name.</param>
/// <param name="At">The time at which this process read the line, as a stopwatch timestamp.</param>
internal sealed record SeedLine(string Happened, string Text, long At, JsonElement Fields)
{
    /// <summary>Parses a log line, or returns null if the text is not a log line.</summary>
    public static SeedLine? Read(string line, long at)
    {
        try
        {
            JsonElement root = JsonDocument.Parse(line).RootElement;
            return new SeedLine(root.GetProperty("event").GetString()!, root.GetProperty("text").GetString()!, at, root);
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            // Probably a message from the .NET runtime. It is shown if a wait for a log line times out.
            return null;
        }
    }

    public string? Word(string field) => Fields.TryGetProperty(field, out JsonElement value) ? value.ToString() : null;
}
