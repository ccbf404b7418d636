namespace Tidy.Tests;

/// <summary>
/// Says which source files are the module of tables, studies and the sites' governance, and which are the general runtime.
/// The module's part of a general project is in that project's folder Tabular. Each other part has an entry.
/// An entry names a project, a folder or a file without its extension. A final * stands for the rest of a name.
/// </summary>
public static class TabularModule
{
    public static IReadOnlyList<string> Members { get; } =
    [
        "Analyses", "Computations", "Sites",
        .. In("Core", "Projects", "Findings/TableFit"),
        .. In("Data", "Expressions", "Requests", "Schemas", "Sources", "Sql", "Streams/Table*", "Tables", "Values"),
    ];

    /// <summary>The entry points, commands, library, screens and checkers, which may use both.</summary>
    public static IReadOnlyList<string> Users { get; } =
    [
        "Node/Program", "Seed/Program", "Cli", "Hosting", "Jobs", "Prediction", "Torch.Jobs", "Seed/Page", "Simulation/Chaos",
    ];

    public static bool Contains(string path) =>
        Members.Append($"{SourceTree.ProjectOf(path)}/Tabular").Any(entry => Covers(entry, path));

    public static bool IsGeneralRuntime(string path) => !Contains(path) && !Users.Any(entry => Covers(entry, path));

    public static bool Covers(string entry, string path) => entry.EndsWith('*')
        ? Shorten(path).StartsWith(entry[..^1], StringComparison.Ordinal)
        : $"{Shorten(path)}/".StartsWith($"{entry}/", StringComparison.Ordinal);

    /// <summary>Returns a source file's path from its project, such as Node/Exit/SiteExit.</summary>
    public static string Shorten(string path) =>
        $"{SourceTree.ProjectOf(path)}/{Path.ChangeExtension(SourceTree.InProject(path), null)}";

    private static IEnumerable<string> In(string folder, params string[] names) => names.Select(name => $"{folder}/{name}");
}
