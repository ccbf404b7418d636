namespace FedActors.Learning.Models;

/// <summary>
/// The metadata that allows a model file to be used for prediction on its own: the run that produced the model, the
/// architecture, and the meaning of the features and outputs. The metadata is not part of the model's digest, which covers only
/// the tensors.
/// </summary>
internal sealed record ModelCard
{
    private const string CodeNote = "code", PartialNote = "partial", PrivacyNote = "privacy", SettingsNote = "fedactors.settings";
    private const string RunNote = "run", RoundNote = "round", ArchitectureNote = "fedactors.model", SchemaNote = "fedactors.schema";
    private const string SplitNote = "fedactors.split", NonNegativeNote = "non-negative", BatchNote = "fedactors.batch-size";
    private const string StatisticsNote = "needs-site-statistics", DepthNote = "fedactors.image-depth";

    public string? RunId { get; init; }

    public int? Round { get; init; }

    /// <summary>The digest of the code that trained the model; null if the run named none.</summary>
    public string? Code { get; init; }

    /// <summary>Why or where the run was cut short, such as wait-expired. Null if the model is no partial result.</summary>
    public string? Partial { get; init; }

    /// <summary>The statement of the model's differential privacy; null if it has none.</summary>
    public string? Privacy { get; init; }

    /// <summary>
    /// The run's <c>model.settings</c> as a JSON object. Null for a built-in model, and in the files of earlier releases.
    /// </summary>
    public string? Settings { get; init; }

    /// <summary>The training batch, which predictions must not exceed; 0 for all examples, or if it is unknown.</summary>
    public int BatchSize { get; init; }

    /// <summary>The model's architecture; null if the file does not record it.</summary>
    public ModelArchitecture? Architecture { get; init; }

    /// <summary>
    /// How table rows map to features, and outputs to classes or values; null if the model was not trained on a table.
    /// </summary>
    public Schema? Schema { get; init; }

    /// <summary>How the model's test rows were chosen; null if it may have learnt from any row.</summary>
    public SplitRecord? Split { get; init; }

    /// <summary>Whether a predicted number below zero is raised to zero.</summary>
    public bool IsNonNegative { get; init; }

    /// <summary>Whether the model's statistics of batch normalisation are averages that fit the run's sites badly.</summary>
    public bool NeedsSiteStatistics { get; init; }

    public IReadOnlyDictionary<string, string> ToNotes()
    {
        (string Name, string? Value)[] notes =
        [
            (RunNote, RunId),
            (RoundNote, Round?.ToString(CultureInfo.InvariantCulture)),
            (CodeNote, Code),
            (PartialNote, Partial),
            (PrivacyNote, Privacy),
            (NonNegativeNote, IsNonNegative ? "true" : null),
            (StatisticsNote, NeedsSiteStatistics ? "true" : null),
            (SettingsNote, Settings),
            (BatchNote, BatchSize > 0 ? BatchSize.ToString(CultureInfo.InvariantCulture) : null),
            (DepthNote, Schema is { Picture: not null, ImageDepth: ImageDepth.Full } ? "full" : null),
            (SplitNote, Split?.Settings),
            (ArchitectureNote, Architecture?.ToJson()),
            (SchemaNote, Schema is null ? null : SchemaJson.Write(Schema)),
        ];
        return notes.Where(note => note.Value is not null).ToDictionary(note => note.Name, note => note.Value!, StringComparer.Ordinal);
    }

    /// <summary>Reads the card from a file's metadata, ignoring unrelated entries.</summary>
    /// <param name="notes">The result of <see cref="SafetensorsReader.ReadNotes"/>.</param>
    /// <exception cref="MalformedInputException">A FedActors metadata entry is damaged.</exception>
    public static ModelCard Read(IReadOnlyDictionary<string, string> notes, string source) => new()
    {
        RunId = notes.GetValueOrDefault(RunNote),
        Code = notes.GetValueOrDefault(CodeNote),
        Partial = notes.GetValueOrDefault(PartialNote),
        Privacy = notes.GetValueOrDefault(PrivacyNote),
        IsNonNegative = notes.GetValueOrDefault(NonNegativeNote) == "true",
        NeedsSiteStatistics = notes.GetValueOrDefault(StatisticsNote) == "true",
        Settings = notes.TryGetValue(SettingsNote, out string? settings) ? RequireObject(settings, source) : null,
        Split = notes.TryGetValue(SplitNote, out string? split) ? new SplitRecord(split) : null,
        BatchSize = int.TryParse(notes.GetValueOrDefault(BatchNote), CultureInfo.InvariantCulture, out int rows) ? rows : 0,
        Round = int.TryParse(notes.GetValueOrDefault(RoundNote), CultureInfo.InvariantCulture, out int round) ? round : null,
        Architecture = notes.TryGetValue(ArchitectureNote, out string? architecture) ? ModelArchitecture.Read(architecture, source) : null,
        Schema = ReadSchema(notes, source),
    };

    /// <summary>
    /// Returns the metadata needed for prediction, as one JSON object with the properties <c>model</c> and <c>schema</c>.
    /// </summary>
    public string ToJson() => $$"""{"model":{{Architecture?.ToJson() ?? "null"}},"schema":{{(Schema is null ? "null" : SchemaJson.Write(Schema))}}}""";

    /// <summary>Reads the output of <see cref="ToJson"/>, or a bare schema.</summary>
    /// <exception cref="MalformedInputException">The text is neither a model card nor a schema.</exception>
    public static ModelCard ReadJson(string json, string source)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(json);
            string? Part(string name) => document.RootElement.TryGetProperty(name, out JsonElement part) && part.ValueKind == JsonValueKind.Object ? part.GetRawText() : null;
            bool isSchema = document.RootElement.ValueKind != JsonValueKind.Object
                || document.RootElement.EnumerateObject().Any(part => part.Name is "label" or "columns" or "picture");
            return isSchema ? new ModelCard { Schema = SchemaJson.Read(json, source) } : new ModelCard
            {
                Architecture = Part("model") is { } model && document.RootElement.GetProperty("model").TryGetProperty("loss", out _) ? ModelArchitecture.Read(model, source) : null,
                Schema = Part("schema") is { } schema ? SchemaJson.Read(schema, source) : null,
            };
        }
        catch (JsonException error)
        {
            throw new MalformedInputException(source, $"this is not valid JSON: {error.Message}");
        }
    }

    /// <summary>
    /// Whether a metadata entry is machine-readable JSON that belongs to the model card, as opposed to text for users.
    /// </summary>
    public static bool IsOnCard(string note) =>
        note is ArchitectureNote or SchemaNote or SettingsNote or SplitNote or BatchNote or DepthNote || TensorRoles.IsNote(note);

    /// <summary>Atomically copies a model file, replacing its metadata with this model card.</summary>
    /// <param name="model">A safetensors file.</param>
    public void CopyTo(string model, string destination) => ResultFiles.Write(destination, copy => CopyTo(model, copy));

    /// <summary>Writes a model file with this model card as its metadata.</summary>
    public void CopyTo(string model, Stream destination)
    {
        using var file = new FileStream(model, FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete);
        SafetensorsNotes.Rewrite(file, destination, ToNotes(), model);
    }

    private static Schema? ReadSchema(IReadOnlyDictionary<string, string> notes, string source)
    {
        Schema? schema = notes.TryGetValue(SchemaNote, out string? json) ? SchemaJson.Read(json, source) : null;
        bool lacksDepth = schema is { Picture: not null } && !notes.ContainsKey(DepthNote);
        return lacksDepth ? schema! with { ImageDepth = ImageDepth.HighByte } : schema;
    }

    private static string RequireObject(string json, string source)
    {
        try
        {
            return JsonElement.Parse(json).ValueKind == JsonValueKind.Object ? json : throw new JsonException("It is no object.");
        }
        catch (JsonException error)
        {
            throw new MalformedInputException(source, $"the note {SettingsNote} is damaged: {error.Message}");
        }
    }
}
