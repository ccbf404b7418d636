using System.Text.RegularExpressions;

namespace FedActors.Federation.Code;

/// <summary>
/// Finds the local modules that Python code imports, directly or not, from its text. A module whose name or folder is computed at
/// run time is not found.
/// </summary>
/// <param name="roots">The folders in which top-level modules are looked for, in order.</param>
internal sealed partial class PythonImports(params string[] roots)
{
    private const string Package = "__init__.py", ByteOrderMark = "\xEF\xBB\xBF";

    private const int ScannedMax = 1 << 16;
    private readonly List<string> _files = [], _roots = [.. roots];
    private readonly HashSet<string> _packages = [];

    public static IEnumerable<string> OfScript(string script) => OfFiles([Path.GetDirectoryName(script)!], [script]).Skip(1);

    /// <summary>Returns the given files, and the modules that they import.</summary>
    public static IEnumerable<string> OfFiles(string[] folders, IEnumerable<string> files)
    {
        var imports = new PythonImports(folders);
        imports._files.AddRange(files);
        return imports.Follow();
    }

    /// <param name="project">The app's pyproject.toml, whose components are where the imports begin.</param>
    public static IEnumerable<string> OfFlowerApp(string project, bool withServer = true)
    {
        string folder = Path.GetDirectoryName(project)!;
        var imports = new PythonImports(FlowerRoots(folder));
        foreach (Match component in Component().Matches(Decode(SourceOf(project)))
            .Where(each => withServer || each.Groups["role"].Value == "client"))
        {
            imports.Import(component.Groups["module"].Value, [], folder);
        }

        return imports.Follow();
    }

    public static string[] FlowerRoots(string folder) => [folder, Path.Combine(folder, "src")];

    /// <summary>Returns the top-level names that a script or its local modules import.</summary>
    public static IReadOnlySet<string> PackagesOf(string script)
    {
        var imports = new PythonImports(Path.GetDirectoryName(script)!);
        imports._files.Add(script);
        imports.Follow();
        return imports._packages;
    }

    /// <param name="module">A dotted name, which may end with the name of something inside the module.</param>
    public static IEnumerable<string> OfModule(string folder, string module)
    {
        var imports = new PythonImports(folder);
        imports.Import(module, [], folder);
        return imports.Follow();
    }

    /// <summary>
    /// Returns the top-level modules that unindented statements import before the script can have changed where Python looks.
    /// </summary>
    public static IEnumerable<string> Unconditional(string source) =>
        // The source may be anybody's, and the expression is quadratic for some invalid texts.
        Unindented().Matches(CallCommentOrString().Replace(source.Length <= ScannedMax ? source : "", " ").Split("sys.path")[0])
            .SelectMany(statement => statement.Groups["module"].Captures).Select(module => module.Value).Distinct();

    /// <summary>
    /// Returns a source file with one character for each byte. Line ends and a byte-order mark are normalised, because Python
    /// ignores them, and editors and Git change them.
    /// </summary>
    public static string SourceOf(string file)
    {
        string text = Encoding.Latin1.GetString(File.ReadAllBytes(file));
        return text[(text.StartsWith(ByteOrderMark, StringComparison.Ordinal) ? ByteOrderMark.Length : 0)..]
            .Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
    }

    private static string Decode(string source) => Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(source));

    private List<string> Follow()
    {
        for (int next = 0; next < _files.Count; next++)
        {
            (string source, string folder) = (Decode(SourceOf(_files[next])), Path.GetDirectoryName(_files[next])!);
            if (AddedFolders(source, folder).Except(_roots).ToArray() is [_, ..] added)
            {
                // Earlier files may import from these folders too.
                _roots.AddRange(added);
                next = -1;
            }

            Scan(source, folder);
        }

        return _files;
    }

    /// <summary>Returns the subfolders that a file names in quotes where it extends sys.path.</summary>
    private IEnumerable<string> AddedFolders(string source, string folder) => PathChange().Matches(source)
        .Select(call => Path.Combine([.. call.Groups["part"].Captures.Select(part => part.Value)]))
        .SelectMany(path => new[] { Path.Combine(folder, path), Path.Combine(_roots[0], path) }).Where(Directory.Exists)
        .Select(path => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)))
        .Where(path => ExtraFiles.IsInside(_roots[0], path) && !ExtraFiles.IsEnvironment(new(path)));

    private void Scan(string source, string folder)
    {
        string code = CallCommentOrString().Replace(source, found =>
        {
            if (found.Groups["module"] is { Success: true } called)
            {
                Import(called.Value, [], folder);
            }

            return " ";
        });
        foreach (Match statement in Statement().Matches(code))
        {
            // Each item is a name, perhaps followed by "as" and an alias.
            string[] names = [.. statement.Groups["names"].Value.Split(',')
                .Select(item => item.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).FirstOrDefault()).OfType<string>()];
            if (statement.Groups["from"] is { Success: true } from)
            {
                Import(string.Concat(from.Value.Where(letter => !char.IsWhiteSpace(letter))), names, folder);
            }
            else
            {
                Array.ForEach(names, name => Import(name, [], folder));
            }
        }
    }

    /// <param name="names">What is imported from the module. In a package, these may be modules too.</param>
    /// <param name="folder">The importing file's folder, from which relative imports start.</param>
    private void Import(string module, string[] names, string folder)
    {
        int dots = module.Length - module.TrimStart('.').Length;
        string[] parts = module.Split('.', StringSplitOptions.RemoveEmptyEntries);
        _packages.Add(module.Split('.')[0]);

        // The trainer imports its own fedactors package, even if a copy lies beside the script.
        string? package = dots > 0 ? Path.GetFullPath(Path.Combine([folder, .. Enumerable.Repeat("..", dots - 1)]))
            : parts is [not "fedactors" and var top, ..] ? _roots.Find(root => Has(root, top)) : null;
        foreach (string part in parts)
        {
            package = package is null ? null : Enter(package, part);
        }

        if (package is not null)
        {
            foreach (string name in names is ["*"] ? Directory.GetFiles(package, "*.py").Select(NameOf) : names)
            {
                Enter(package, name);
            }
        }

        static string NameOf(string file) => Path.GetFileNameWithoutExtension(file);
    }

    private static bool Has(string folder, string name) =>
        File.Exists(Path.Combine(folder, $"{name}.py")) || Directory.Exists(Path.Combine(folder, name));

    /// <summary>Adds the file that importing a name executes. Returns the package's folder, or null for any other module.</summary>
    private string? Enter(string folder, string name)
    {
        string package = Path.Combine(folder, name);
        string? file = Array.Find([Path.Combine(package, Package), $"{package}.py"], File.Exists);
        if (file is not null && !_files.Contains(file))
        {
            _files.Add(file);
        }

        return file != $"{package}.py" && Directory.Exists(package) ? package : null;
    }

    [GeneratedRegex("""^[^#\n]*\b(?<role>client|server)app["']?\s*=\s*["'](?<module>[\w.]+):""", RegexOptions.Multiline)]
    private static partial Regex Component();

    [GeneratedRegex("""^[^#\n]*\bsys\.path\.(append|insert)\(([^"'#;\n]*["'](?<part>[\w./-]+)["'])+""", RegexOptions.Multiline)]
    private static partial Regex PathChange();

    [GeneratedRegex(""""
        \b(import_module|__import__)\(\s*(?<quote>["'])(?<module>[\w.]+)\k<quote>
        | \#.* | \\\n
        | """(?>(\\[\s\S]|[^\\"]|"(?!""))*)""" | '''(?>(\\[\s\S]|[^\\']|'(?!''))*)'''
        | "(?>(\\[\s\S]|[^\\"\n])*)" | '(?>(\\[\s\S]|[^\\'\n])*)'
        """", RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex CallCommentOrString();

    [GeneratedRegex(@"(\bfrom\b(?<from>[\w. \t]+?))?\bimport\b[ \t]*(\((?<names>[\w\s,]*)\)|(?<names>[\w.,* \t]+))")]
    private static partial Regex Statement();

    [GeneratedRegex(@"^(from +(?<module>\w+)|import +(?<module>\w+)(?>[\w. ]*)(, *(?<module>\w+)(?>[\w. ]*))*)",
        RegexOptions.Multiline)]
    private static partial Regex Unindented();
}
