namespace FedActors.Learning.Models;

/// <summary>
/// What a model's file says beside its tensors, so that the file alone suffices to predict: whose model it is, how to compute with it, and what its features
/// and outputs mean. These are notes: the model's digest is that of its tensors.
/// </summary>
internal sealed record ModelCard
{
    private const string RunNote = "run", RoundNote = "round", ArchitectureNote = "fedactors.model", SchemaNote = "fedactors.schema";

    public string? RunId { get; init; }

    public int? Round { get; init; }

    /// <summary>How its tensors are computed with; null where nobody says.</summary>
    public ModelArchitecture? Architecture { get; init; }

    /// <summary>How rows of a table become its features, and its outputs classes or values; null where it was trained on no table.</summary>
    public Schema? Schema { get; init; }

    public IReadOnlyDictionary<string, string> ToNotes()
    {
        (string Name, string? Value)[] notes =
        [
            (RunNote, RunId),
            (RoundNote, Round?.ToString()),
            (ArchitectureNote, Architecture?.ToJson()),
            (SchemaNote, Schema is null ? null : SchemaJson.Write(Schema)),
        ];
        return notes.Where(note => note.Value is not null).ToDictionary(note => note.Name, note => note.Value!, StringComparer.Ordinal);
    }

    /// <summary>Reads the notes of a file; other notes are passed over.</summary>
    /// <param name="notes">What <see cref="SafetensorsReader.ReadNotes"/> found.</param>
    /// <exception cref="MalformedInputException">A note of ours is damaged.</exception>
    public static ModelCard Read(IReadOnlyDictionary<string, string> notes, string source) => new()
    {
        RunId = notes.GetValueOrDefault(RunNote),
        Round = int.TryParse(notes.GetValueOrDefault(RoundNote), out int round) ? round : null,
        Architecture = notes.TryGetValue(ArchitectureNote, out string? architecture) ? ModelArchitecture.Read(architecture, source) : null,
        Schema = notes.TryGetValue(SchemaNote, out string? schema) ? SchemaJson.Read(schema, source) : null,
    };

    /// <summary>What is needed to predict, as one JSON object with <c>model</c> and <c>schema</c>.</summary>
    public string ToJson() => $$"""{"model":{{Architecture?.ToJson() ?? "null"}},"schema":{{(Schema is null ? "null" : SchemaJson.Write(Schema))}}}""";

    /// <summary>Reads what <see cref="ToJson"/> has written, or a schema alone.</summary>
    /// <exception cref="MalformedInputException">It is something else.</exception>
    public static ModelCard ReadJson(string json, string source)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(json);
            string? Part(string name) => document.RootElement.TryGetProperty(name, out JsonElement part) && part.ValueKind == JsonValueKind.Object ? part.GetRawText() : null;
            bool isSchema = document.RootElement.ValueKind != JsonValueKind.Object || document.RootElement.TryGetProperty("columns", out _);
            return isSchema ? new ModelCard { Schema = SchemaJson.Read(json, source) } : new ModelCard
            {
                Architecture = Part("model") is { } model && document.RootElement.GetProperty("model").TryGetProperty("loss", out _) ? ModelArchitecture.Read(model, source) : null,
                Schema = Part("schema") is { } schema ? SchemaJson.Read(schema, source) : null,
            };
        }
        catch (JsonException error)
        {
            throw new MalformedInputException(source, $"this is no JSON: {error.Message}");
        }
    }

    /// <summary>Whether a note is JSON that the card reads, and no words for people.</summary>
    public static bool IsOnCard(string note) => note is ArchitectureNote or SchemaNote || TensorRoles.IsNote(note);

    /// <summary>Copies a model's file with these notes in place of its own, whole or not at all.</summary>
    /// <param name="model">A safetensors file.</param>
    public void CopyTo(string model, string destination)
    {
        using var file = new FileStream(model, FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete);
        DurableFile.Replace(destination, copy => SafetensorsNotes.Rewrite(file, copy, ToNotes(), model), isDurable: false);
    }
}
