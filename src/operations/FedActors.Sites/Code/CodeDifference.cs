namespace FedActors.Sites.Code;

/// <summary>A run's code as the steward reads it. All text is safe for a terminal.</summary>
/// <param name="earlier">The approved version to compare with; null to show everything.</param>
internal sealed class CodeDifference(CodeArchive code, CodeArchive? earlier)
{
    public const string Absent = "The site no longer has these files. Its node fetches them again when it next reviews the run.";

    public CodeArchive Code => code;

    public CodeArchive? Earlier => earlier;

    public string Title => earlier is null ? $"Code {code.Digest.Short} in full"
        : $"Code {code.Digest.Short}, compared with the last approved version, {earlier.Digest.Short}";

    public IReadOnlyList<FileDifference> Files { get; } =
    [
        .. code.Files.Concat(earlier?.Files ?? []).Select(file => file.Name).Distinct().Order(StringComparer.Ordinal)
            .Select(name => new FileDifference(Find(earlier, name), Find(code, name))),
    ];

    /// <summary>Says that an approval would cover files that the steward cannot read; null if there are none.</summary>
    public string? Warning => Files.Count(file => file.IsUnreadable) is > 0 and var count
        ? $"{Figures.Count(count, "file")} cannot be read here, and may contain any code. Approve only if you trust the "
            + "sender, or have checked the SHA-256 in another way." : null;

    /// <summary>The changed lines of all readable files, each file under a heading.</summary>
    public IEnumerable<CodeLine> Lines() => Files.SelectMany(file => file.Lines());

    private static CodeFile? Find(CodeArchive? archive, string name) => archive?.Files.FirstOrDefault(file => file.Name == name);
}
