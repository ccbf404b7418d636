namespace Tidy.Tests;

/// <summary>Finds dependency cycles between the folders of a project. Its root and each subfolder count as folders.</summary>
public static class FolderCycles
{
    /// <summary>
    /// Returns one finding for each dependency that must be removed, preferring those with the fewest references.
    /// </summary>
    public static IEnumerable<Finding> Check(IEnumerable<SourceFile> sources)
    {
        ILookup<(string From, string To), TypeReference> edges = new TypeReferences(sources)
            .Find((from, to) => Folder(from) != Folder(to) && SourceTree.ProjectOf(from) == SourceTree.ProjectOf(to)
                && !EntersModule(from, to))
            .ToLookup(use => (Folder(use.FromPath), Folder(use.ToPath)));
        List<(string From, string To)> kept = [];
        foreach (IGrouping<(string From, string To), TypeReference> edge in edges.OrderByDescending(edge => edge.Count()))
        {
            if (ShortestPath(kept, edge.Key.To, edge.Key.From) is not { } back)
            {
                kept.Add(edge.Key);
                continue;
            }

            string cycle = string.Join(" -> ", back.Prepend(edge.Key.From).Select(ShortName));
            IEnumerable<string> uses = edge.Select(use => $"{Path.GetFileName(use.FromPath)}:{use.Line} uses {use.Type}");
            string message = $"cycle {cycle}; its thinnest edge is the first: {string.Join(", ", uses)}";
            yield return new Finding(edge.First().FromPath, edge.First().Line, message);
        }
    }

    // ForbiddenEdgeTests lists each of these references, so they need not be reported as cycles too.
    private static bool EntersModule(string from, string to) =>
        TabularModule.IsGeneralRuntime(from) && to.Contains("/Tabular/", StringComparison.Ordinal);

    private static string Folder(string path) => path[..path.LastIndexOf('/')];

    private static string ShortName(string folder) => SourceTree.InProject(folder) ?? "(root)";

    private static string[]? ShortestPath(List<(string From, string To)> edges, string start, string end)
    {
        HashSet<string> seen = [start];
        Queue<string[]> paths = new([[start]]);
        while (paths.TryDequeue(out string[]? path))
        {
            if (path[^1] == end)
            {
                return path;
            }

            foreach ((_, string next) in edges.Where(edge => edge.From == path[^1] && seen.Add(edge.To)))
            {
                paths.Enqueue([.. path, next]);
            }
        }

        return null;
    }
}
