namespace FedActors.Configuration.Options;

/// <summary>Identifies a script or assembly: the one that a run names, or the one that a site has.</summary>
/// <param name="Name">The file's name, without its folder.</param>
internal sealed record RunCode(string Name)
{
    public const string FlowerProject = "pyproject.toml";

    private const int ShortLength = 12;

    /// <summary>The digest of the file and its local modules; null if whoever named the file did not have it.</summary>
    public string? Digest { get; init; }

    /// <summary>The network's class in an assembly; null if none is named.</summary>
    public string? Class { get; init; }

    /// <summary>The digest of the archive that the run brings for sites that lack this code; null if it brings none.</summary>
    public string? Archive { get; init; }

    /// <summary>Whether nodes that cannot receive the archive are refused. Otherwise they train with their own code.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRequired { get; init; }

    /// <summary>
    /// Whether the archive's code opens its data itself. A run's description takes this from <c>data.source</c>, and a region
    /// keeps its parent's value. Otherwise null.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? LoadsData { get; init; }

    /// <summary>Null if there is no archive, or if its digest is malformed.</summary>
    [JsonIgnore]
    public Sha256Digest? ArchiveDigest => Archive is null ? null : Sha256Digest.ReadName(Archive);

    /// <summary>The digest for logs, the audit and the model file.</summary>
    [JsonIgnore]
    public string? Identity => Archive ?? Digest;

    /// <summary>The start of the digest, with the class. Nodes report their code in this form.</summary>
    [JsonIgnore]
    public string Label => string.Join(' ', new[] { Digest?[..Math.Min(Digest.Length, ShortLength)], ClassName }.OfType<string>());

    private string? ClassName => Class?[(Class.LastIndexOf('.') + 1)..];

    /// <summary>Returns the code that the settings name, as far as their text tells, or null if they name none.</summary>
    public static RunCode? NamedBy(ModelOptions model)
    {
        if (model.CodeFile is not { } path)
        {
            return null;
        }

        // The path may come from another operating system, and may name a Flower app by its folder.
        string name = path[(path.LastIndexOfAny(['/', '\\']) + 1)..];
        bool isFolder = model.Kind == ModelKind.Flower && !name.EndsWith(".toml", StringComparison.OrdinalIgnoreCase);
        return new(isFolder ? FlowerProject : name) { Class = model.Kind == ModelKind.Module ? model.Class : null };
    }

    /// <summary>Whether a site's code is this code. A renamed copy is, unless only the name is known.</summary>
    public bool Matches(RunCode own) => (Digest is null ? Name == own.Name : Digest == own.Digest)
        && (Class is null || own.Class is null || Class == own.Class || Class == own.ClassName || ClassName == own.Class);

    public override string ToString() => Label.Length == 0 ? Name : $"{Name} ({Label})";
}

/// <summary>What a run demands of the sites' scripts and assemblies.</summary>
internal enum CodeDemand { Same, Any, Installed }
