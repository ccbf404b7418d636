namespace FedActors.Learning.Models;

/// <summary>
/// The note of a model file that says which tensors are not plain parameters. Seeds know a site's model only from it.
/// </summary>
internal sealed record TensorRoles
{
    private const string Note = "fedactors.tensors";

    /// <summary>Averaged, and never stepped.</summary>
    public IReadOnlyList<string> Buffers { get; set; } = [];

    /// <summary>They travel only if <c>training.parameters</c> names them.</summary>
    public IReadOnlyList<string> Frozen { get; set; } = [];

    /// <summary>Integers and constants with infinite values; they never travel.</summary>
    public IReadOnlyList<string> Kept { get; set; } = [];

    /// <summary>The names of each tensor that has several.</summary>
    public IReadOnlyList<IReadOnlyList<string>> Tied { get; set; } = [];

    /// <summary>
    /// Whether the frozen base is too large to be in the file, so that only <see cref="FrozenDigest"/> stands for it.
    /// </summary>
    public bool OmitsBase { get; set; }

    public string? FrozenDigest { get; set; }

    public string? KeptDigest { get; set; }

    /// <summary>Null unless the model has a peft adapter.</summary>
    public PeftAdapter? Adapter { get; set; }

    /// <summary>
    /// Whether the names say it all, so that the file needs no note and earlier releases give it the same digest.
    /// </summary>
    [JsonIgnore]
    public bool IsPlain => this is { Frozen: [], Kept: [], Tied: [], OmitsBase: false, KeptDigest: null, Adapter: null }
        && Buffers.All(ModelShape.IsRunningStatistic);

    /// <returns>Null if the file has no such note.</returns>
    /// <exception cref="MalformedInputException">The note is damaged.</exception>
    public static TensorRoles? Read(IReadOnlyDictionary<string, string>? notes, string source)
    {
        try
        {
            TensorRoles? roles = notes?.GetValueOrDefault(Note) is { } json
                ? JsonSerializer.Deserialize(json, RolesJson.Default.TensorRoles) : null;
            return roles is null
                || (new[] { roles.FrozenDigest, roles.KeptDigest }.All(IsDigest) && roles.Tied.All(names => names is [_, ..]))
                ? roles : throw new JsonException("a digest or a list of names is malformed.");
        }
        catch (JsonException error)
        {
            throw new MalformedInputException(source, $"its note {Note} is damaged: {error.Message} Write the file again.");
        }

        static bool IsDigest(string? text) => text is null || Sha256Digest.ReadName(text) is not null;
    }

    /// <summary>Only this note of a file, as it was written; null if it has none.</summary>
    public static IReadOnlyDictionary<string, string>? NoteOf(IReadOnlyDictionary<string, string>? notes) =>
        notes?.GetValueOrDefault(Note) is { } json ? new Dictionary<string, string> { [Note] = json } : null;

    public static bool IsNote(string name) => name == Note;

    public IReadOnlyDictionary<string, string> AddTo(IReadOnlyDictionary<string, string> notes) =>
        IsPlain ? notes
            : new Dictionary<string, string>(notes) { [Note] = JsonSerializer.Serialize(this, RolesJson.Default.TensorRoles) };

    public IReadOnlyList<string> NamesOf(string name) => Tied.FirstOrDefault(names => names.Contains(name)) ?? [name];
}

/// <summary>What makes a peft adapter of a model's tensors.</summary>
/// <param name="Config">The text of adapter_config.json.</param>
/// <param name="Names">For each tensor of the adapter, its name in peft's file.</param>
/// <param name="Lacks">Tensors that travel and are not part of the adapter.</param>
internal sealed record PeftAdapter(string Config, IReadOnlyDictionary<string, string> Names, IReadOnlyList<string> Lacks);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(TensorRoles))]
internal sealed partial class RolesJson : JsonSerializerContext;
