using System.Text.Json.Nodes;

namespace FedActors.Federation.Code;

/// <summary>How an archive's code is started. It is a file of the archive, so an approval of the digest covers it.</summary>
/// <param name="File">The script, project file, assembly or TorchScript file.</param>
internal sealed record CodeEntry(ModelKind Kind, string File)
{
    public const string FileName = "fedactors-code.json";
    private const int BytesMax = 1 << 16;

    /// <summary>The value of <c>model.class</c>.</summary>
    public string? Class { get; init; }

    /// <summary>The archive's file for <c>model.checkpoint</c>.</summary>
    public string? Checkpoint { get; init; }

    /// <summary>Returns null unless the file is exactly what <see cref="ToFile"/> writes, so that it has one reading.</summary>
    public static CodeEntry? Read(CodeFile file)
    {
        try
        {
            CodeEntry? entry = file.Content.Length <= BytesMax && JsonNode.Parse(file.Content.Span) is JsonObject json
                && Enum.TryParse((string?)json["kind"], ignoreCase: true, out ModelKind kind)
                && new ModelOptions { Kind = kind }.IsKnownToSites && (string?)json["file"] is { } name
                ? new(kind, name) { Class = (string?)json["class"], Checkpoint = (string?)json["checkpoint"] } : null;
            return entry?.ToFile().Digest == file.Digest ? entry : null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    public CodeFile ToFile()
    {
        (string Key, string? Value)[] fields =
            [("kind", SettingType.Kebab(Kind)), ("file", File), ("class", Class), ("checkpoint", Checkpoint)];
        IEnumerable<string> stated = fields.Where(each => each.Value is not null)
            .Select(each => $"\"{each.Key}\": \"{JsonEncodedText.Encode(each.Value!)}\"");
        return new(FileName, Encoding.UTF8.GetBytes($"{{{string.Join(", ", stated)}}}\n"));
    }
}
