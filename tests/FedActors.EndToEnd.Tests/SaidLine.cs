using System.Globalization;
using System.Text.Json;

namespace FedActors.EndToEnd.Tests;

/// <summary>A process's log line and the time at which the test read it.</summary>
/// <param name="Who">The process that logged the line.</param>
/// <param name="At">The time since the start of the log.</param>
/// <param name="Json">The line.</param>
internal sealed record SaidLine(Site Who, TimeSpan At, JsonElement Json)
{
    /// <summary>The event name.</summary>
    public string Event => Json.GetProperty("event").GetString()!;

    /// <summary>The human-readable message.</summary>
    public string Sentence => Json.GetProperty("text").GetString()!;

    /// <summary>Returns an integer field.</summary>
    public int Int(string field) => Json.GetProperty(field).GetInt32();

    /// <summary>Returns a floating-point field.</summary>
    public double Double(string field) => Json.GetProperty(field).GetDouble();

    /// <summary>Returns a string field, or null if it is absent.</summary>
    public string? Text(string field) => Json.TryGetProperty(field, out JsonElement value) ? value.GetString() : null;

    /// <inheritdoc/>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{At.TotalSeconds,8:0.000} {Who.Name,-10} {Event,-16} {Sentence}");
}
