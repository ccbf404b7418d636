using System.Text.RegularExpressions;

namespace FedActors.Federation.Code;

/// <summary>
/// Packs the named file, what it imports or references from its folder, and <c>model.files</c>. Anything else stays behind, so
/// data, keys and environments beside the code are never sent by accident.
/// </summary>
internal static partial class CodePacker
{
    private static readonly string[] Texts = [".yaml", ".yml", ".json", ".txt", ".cfg", ".ini", ".conf", ".csv", ".tsv", ".xml"];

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
                .. Names(model, code, new ExtraFiles(folder)).Select(name => (name, Path.Combine(folder, name))),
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

    /// <summary>Returns the imported modules and the parts of listed folders that <see cref="Pack"/> leaves out.</summary>
    public static IEnumerable<Omission> ListOmissions(ModelOptions model)
    {
        var extra = new ExtraFiles(FolderOf(model));
        string[] packed = [.. Names(model, LocalCode.Of(model)!, extra)];
        return extra.Omissions.Distinct().Where(omission => !packed.Contains(omission.Name));
    }

    /// <summary>Returns the files beside the code that its source names in quotes, but that the archive lacks.</summary>
    public static IEnumerable<string> LeftOut(ModelOptions model, CodeArchive code) => code.Files
        .Where(file => file.Name.EndsWith(".py", StringComparison.Ordinal))
        .SelectMany(file => QuotedPath().Matches(file.Text ?? "")
            .Select(found => string.Join('/', found.Groups["part"].Captures.Select(part => part.Value)))
            .SelectMany(path => Suffixes(path).SelectMany(end => Folders(file.Name).Select(start => start + end))))
        .Distinct().Select(path => Path.GetFullPath(path, FolderOf(model))).Where(File.Exists)
        .Select(path => NameOf(model, path)).Distinct().Where(name => code.Find(name) is null);

    /// <summary>Whether the files on this machine have the digest that a model file names, packed or as installed code.</summary>
    public static bool HasDigest(ModelOptions model, string digest)
    {
        try
        {
            return LocalCode.Of(model)?.Code.Digest == digest || $"{Pack(model).Digest}" == digest;
        }
        catch (MalformedInputException)
        {
            return false;
        }
    }

    public static string FolderOf(ModelOptions model) => Path.GetDirectoryName(LocalCode.PathOf(model))!;

    private static string NameOf(ModelOptions model, string path) =>
        Path.GetRelativePath(FolderOf(model), path).Replace('\\', '/');

    /// <summary>Returns "", "a/" and "a/b/" for a/b/c.</summary>
    private static IEnumerable<string> Folders(string path) =>
        Enumerable.Range(0, path.Length).Where(at => at == 0 || path[at - 1] == '/').Select(at => path[..at]);

    private static IEnumerable<string> Suffixes(string path) => Folders(path).Select(folder => path[folder.Length..]);

    private static IEnumerable<string> Names(ModelOptions model, LocalCode code, ExtraFiles extra)
    {
        (string folder, string entry) = (FolderOf(model), LocalCode.PathOf(model)!);
        bool isFlower = model.Kind == ModelKind.Flower;
        string[] listed = [.. Companions(model).Union(extra.Resolve(model.Files))];

        // Sites replay a Flower server's record, so they do not need its code.
        IEnumerable<string> used = !isFlower ? code.Files.Skip(1).Select(file => file.Name)
            : PythonImports.OfFlowerApp(entry, withServer: false).Select(file => NameOf(model, file));
        if (model.Files is not [])
        {
            IEnumerable<string> sources = used.Union(listed).Append(code.Files[0].Name)
                .Where(name => Path.GetExtension(name) == ".py").Select(name => Path.GetFullPath(name, folder));
            used = used.Union(PythonImports
                .OfFiles(isFlower ? PythonImports.FlowerRoots(folder) : [folder], sources).Select(file => NameOf(model, file)));
        }

        // Git usually ignores all output of a build, but an assembly cannot do without its references.
        string[] stated = [.. listed.Prepend(code.Files[0].Name).Distinct()];
        return stated.Union(model.Kind == ModelKind.Module ? used : extra.DropIgnored(used.Except(stated)));
    }

    /// <summary>Returns what code needs without importing it: requirements, its model's class, or libraries.</summary>
    private static IEnumerable<string> Companions(ModelOptions model)
    {
        string folder = FolderOf(model);
        bool hasProject = model.Kind is ModelKind.Python or ModelKind.Nvflare
            && File.Exists(Path.Combine(folder, RunCode.FlowerProject))
            && CodeRequirements.InlineMetadata(PythonImports.SourceOf(model.Script!)) is null;
        IEnumerable<string> modules = model switch
        {
            { Kind: ModelKind.Nvflare, Class: { } made } =>
                PythonImports.OfModule(folder, made.Split('(')[0].Trim().Replace(':', '.')),
            { Kind: ModelKind.Module, Assembly: { } assembly } =>
                AssemblyReferences.PlatformFiles(assembly).Concat(AssemblyReferences.FindLibrary(assembly)),
            _ => [],
        };
        return modules.Select(file => NameOf(model, file)).Concat(hasProject ? [RunCode.FlowerProject] : []);
    }

    private static CodeFile Read(string name, string path)
    {
        var file = new CodeFile(name, Path.GetExtension(name) is ".py" or ".toml"
            ? Encoding.Latin1.GetBytes(PythonImports.SourceOf(path)) : File.ReadAllBytes(path));
        if (Texts.Contains(Path.GetExtension(name), StringComparer.OrdinalIgnoreCase) && file.Text is { } text)
        {
            file = new(name, Encoding.UTF8.GetBytes(text.Replace("\r\n", "\n", StringComparison.Ordinal)));
        }

        return !ExtraFiles.IsKey(name) && !PrivateKey().IsMatch(file.Text ?? "") ? file : throw new MalformedInputException(
            path, "this file holds a key or other secrets, which every site would receive. Remove it from the code. A site can "
            + "pass its own secrets in trainer.settings.");
    }

    // A path may be joined from several strings, as in "conf" / "net.yaml".
    [GeneratedRegex("""(["'](?<part>[\w-]{1,100})["']\s*[/,]\s*){0,4}["'](\./)?(?<part>\w[\w./-]{0,200}\.\w{1,12})["']""")]
    private static partial Regex QuotedPath();

    [GeneratedRegex(@"-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----(\s|\\n)+[\w+/]")]
    private static partial Regex PrivateKey();
}
