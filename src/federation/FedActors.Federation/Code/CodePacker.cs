using System.Text.RegularExpressions;

namespace FedActors.Federation.Code;

/// <summary>
/// Packs the named file, what it imports or references from its folder, and <c>model.files</c>. Anything else stays behind, so
/// data, keys and environments beside the code are never sent by accident.
/// </summary>
internal static partial class CodePacker
{
    /// <exception cref="MalformedInputException">A file is missing, unreadable or a key, or a limit is exceeded.</exception>
    public static CodeArchive Pack(ModelOptions model)
    {
        LocalCode code = LocalCode.Of(model) ?? throw new MalformedInputException(
            $"{LocalCode.PathOf(model)}", "the file does not exist. Its path is relative to the file that names it.");
        var entry = new CodeEntry(model.Kind, code.Files[0].Name)
        {
            Class = model.Kind is ModelKind.Module or ModelKind.Nvflare ? model.Class : null,
            Checkpoint = model.Checkpoint is { } saved ? $"fedactors-checkpoint{Path.GetExtension(saved)}" : null,
        };
        try
        {
            string folder = FolderOf(model);
            (string Name, string Path)[] files =
            [
                .. code.Files.Select(file => file.Name).Union(Companions(model)).Union(ExtraFiles.In(folder, model.Files))
                    .Select(name => (name, Path.Combine(folder, name))),
                .. entry.Checkpoint is null ? [] : new[] { (entry.Checkpoint, model.Checkpoint!) },
            ];
            CodeArchive.RequireSize(files.Sum(file => new FileInfo(file.Path).Length), files.Length);
            return CodeArchive.Of(entry, files.Select(file => Read(file.Name, file.Path)));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(entry.File, $"the code cannot be packed: {error.Message}");
        }
    }

    /// <summary>Returns the files beside the code that its source names in quotes, but that the archive lacks.</summary>
    public static IEnumerable<string> LeftOut(ModelOptions model, CodeArchive code) => code.Files
        .Where(file => file.Name.EndsWith(".py", StringComparison.Ordinal))
        .SelectMany(file => QuotedPath().Matches(file.Text ?? "")).Select(found => found.Groups["path"].Value).Distinct()
        .Where(name => code.Find(name) is null && File.Exists(Path.Combine(FolderOf(model), name)));

    public static string FolderOf(ModelOptions model) => Path.GetDirectoryName(LocalCode.PathOf(model))!;

    /// <summary>Returns the files that a script needs without importing them: its requirements and its model's class.</summary>
    private static IEnumerable<string> Companions(ModelOptions model)
    {
        string folder = FolderOf(model);
        bool hasProject = model.Kind is ModelKind.Python or ModelKind.Nvflare
            && File.Exists(Path.Combine(folder, RunCode.FlowerProject))
            && CodeRequirements.InlineMetadata(PythonImports.SourceOf(model.Script!)) is null;
        IEnumerable<string> modules = model is { Kind: ModelKind.Nvflare, Class: { } made }
            ? PythonImports.OfModule(folder, made.Split('(')[0].Trim().Replace(':', '.')) : [];
        return modules.Select(file => Path.GetRelativePath(folder, file).Replace('\\', '/'))
            .Concat(hasProject ? [RunCode.FlowerProject] : []);
    }

    private static CodeFile Read(string name, string path)
    {
        var file = new CodeFile(name, Path.GetExtension(name) is ".py" or ".toml"
            ? Encoding.Latin1.GetBytes(PythonImports.SourceOf(path)) : File.ReadAllBytes(path));
        return !ExtraFiles.IsKey(name) && !PrivateKey().IsMatch(file.Text ?? "") ? file : throw new MalformedInputException(
            path, "this file holds a key or other secrets, which every site would receive. Remove it from the code. A site can "
            + "pass its own secrets in trainer.settings.");
    }

    [GeneratedRegex("""["'](\./)?(?<path>\w[\w./-]{0,200}\.\w{1,12})["']""")]
    private static partial Regex QuotedPath();

    [GeneratedRegex(@"-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----(\s|\\n)+[\w+/]")]
    private static partial Regex PrivateKey();
}
