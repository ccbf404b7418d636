namespace FedActors.Learning.Models;

/// <summary>
/// The metadata entry of a model file that lists the tensors with special roles, such as buffers and frozen tensors. A seed
/// node has no other way to distinguish them from ordinary parameters.
/// </summary>
internal sealed record TensorRoles
{
    private const string Note = "fedactors.tensors";

    /// <summary>Tensors that are averaged but never updated by the server optimiser.</summary>
    public IReadOnlyList<string> Buffers { get; set; } = [];

    /// <summary>Tensors that are exchanged only if <c>training.parameters</c> names them.</summary>
    public IReadOnlyList<string> Frozen { get; set; } = [];

    /// <summary>Integer tensors and constants with infinite values. Only those in <see cref="Agreed"/> are exchanged.</summary>
    public IReadOnlyList<string> Kept { get; set; } = [];

    /// <summary>The integer and boolean tensors that are exchanged; null if there are none.</summary>
    public IReadOnlyDictionary<string, IntegerTensor>? Agreed { get; set; }

    /// <summary>The shapes of the tensors without values; null if there are none.</summary>
    public IReadOnlyDictionary<string, int[]>? Empty { get; set; }

    /// <summary>For each tied tensor, the list of all its names.</summary>
    public IReadOnlyList<IReadOnlyList<string>> Tied { get; set; } = [];

    /// <summary>
    /// Whether the frozen base model is too large for the file and is represented only by <see cref="FrozenDigest"/>.
    /// </summary>
    public bool OmitsBase { get; set; }

    public string? FrozenDigest { get; set; }

    public string? KeptDigest { get; set; }

    /// <summary>The model's PEFT adapter; null if it has none.</summary>
    public PeftAdapter? Adapter { get; set; }

    /// <summary>
    /// Whether the roles can be inferred from the tensor names. If so, the file needs no metadata entry for the roles, so it
    /// has the same digest as in earlier releases.
    /// </summary>
    [JsonIgnore]
    public bool IsPlain => this is { Frozen: [], Kept: [], Tied: [], OmitsBase: false, KeptDigest: null, Adapter: null }
        && Empty is null && Buffers.All(ModelShape.IsRunningStatistic);

    /// <returns>The tensor roles, or null if the file has no metadata entry for them.</returns>
    /// <exception cref="MalformedInputException">The metadata entry is damaged.</exception>
    public static TensorRoles? Read(IReadOnlyDictionary<string, string>? notes, string source)
    {
        try
        {
            TensorRoles? roles = notes?.GetValueOrDefault(Note) is { } json
                ? JsonSerializer.Deserialize(json, RolesJson.Default.TensorRoles) : null;
            return roles?.IsWellFormed() != false
                ? roles : throw new JsonException("a digest, a type, a shape or a list of names is malformed.");
        }
        catch (JsonException error)
        {
            throw new MalformedInputException(source,
                $"the metadata entry {Note} is damaged: {error.Message} Write the file again.");
        }
    }

    /// <summary>
    /// Extracts the entry for tensor roles from a file's metadata, unmodified. Returns null if there is no such entry.
    /// </summary>
    public static IReadOnlyDictionary<string, string>? NoteOf(IReadOnlyDictionary<string, string>? notes) =>
        notes?.GetValueOrDefault(Note) is { } json ? new Dictionary<string, string> { [Note] = json } : null;

    public static bool IsNote(string name) => name == Note;

    public IReadOnlyDictionary<string, string> AddTo(IReadOnlyDictionary<string, string> notes) =>
        IsPlain ? notes
            : new Dictionary<string, string>(notes) { [Note] = JsonSerializer.Serialize(this, RolesJson.Default.TensorRoles) };

    public IReadOnlyList<string> NamesOf(string name) => Tied.FirstOrDefault(names => names.Contains(name)) ?? [name];

    public IEnumerable<StoredTensor> ListEmpty() => Empty?.Select(pair => new StoredTensor(
        new SafetensorsTensor(pair.Key, SafetensorsDtype.F32, [.. pair.Value.Select(size => (ulong)size)], 0), _ => { })) ?? [];

    private bool IsWellFormed() =>
        new[] { FrozenDigest, KeptDigest }.All(text => text is null || Sha256Digest.ReadName(text) is not null)
        && Tied.All(names => names is [_, ..])
        && Agreed?.Values.All(tensor => IntegerTensor.IsInteger(tensor?.Type)) != false
        && Empty?.Values.All(shape => shape is [_, ..] && shape.Min() == 0) != false;
}

/// <summary>The information needed to export a model's tensors as a PEFT adapter.</summary>
/// <param name="Config">The text of adapter_config.json.</param>
/// <param name="Names">Maps each tensor of the adapter to its name in the PEFT adapter file.</param>
/// <param name="Lacks">The exchanged tensors that are not part of the adapter.</param>
internal sealed record PeftAdapter(string Config, IReadOnlyDictionary<string, string> Names, IReadOnlyList<string> Lacks);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(TensorRoles))]
internal sealed partial class RolesJson : JsonSerializerContext;
