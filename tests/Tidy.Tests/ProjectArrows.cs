using System.Xml.Linq;

namespace Tidy.Tests;

/// <summary>The allowed references between projects.</summary>
public static class ProjectArrows
{
    public static readonly IReadOnlyDictionary<string, string[]> Allowed = new Dictionary<string, string[]>
    {
        ["Kernel"] = [],
        ["Security"] = ["Kernel"],
        ["Core"] = ["Kernel", "Security"],
        ["Hocon"] = [],
        ["Data"] = ["Kernel"],
        ["Learning"] = ["Core", "Data"],
        ["Analyses"] = ["Data", "Learning"],
        ["Torch"] = ["Learning", "Data", "Torch.Weaver"],
        ["Torch.Weaver"] = [],
        ["Actors"] = ["Core"],
        ["Configuration"] = ["Core", "Hocon", "Data", "Learning", "Analyses"],
        ["Reports"] = ["Hocon", "Data", "Learning", "Configuration", "Analyses"],
        ["Federation"] = ["Core", "Hocon", "Data", "Learning", "Actors", "Configuration", "Reports", "Analyses"],
        ["Computations"] = ["Data", "Configuration", "Federation", "Analyses"],
        ["Sites"] =
        [
            "Hocon", "Data", "Learning", "Configuration", "Reports", "Federation", "Computations", "Analyses", "Daemon",
            "Network",
        ],
        ["Daemon"] = ["Hocon", "Configuration", "Reports", "Federation", "Network"],
        ["Export"] = ["Configuration", "Reports", "Daemon"],
        ["Simulation"] = ["Core", "Learning", "Federation", "Data", "Configuration", "Reports"],
        ["Runs"] =
        [
            "Network", "Storage", "Data", "Learning", "Analyses", "Hocon", "Configuration",
            "Reports", "Federation", "Computations", "Simulation", "Sites", "Daemon", "Export",
        ],
        ["Storage"] = ["Core"],
        ["Network"] = ["Core"],
        ["Cluster"] = ["Actors", "Network"],
        ["Seed"] =
        [
            "Federation", "Data", "Configuration", "Reports", "Computations",
            "Sites", "Daemon", "Export", "Cluster", "Network", "Storage", "Analyses",
        ],
        ["Node"] = ["Actors", "Export", "Federation", "Configuration", "Reports", "Sites", "Daemon", "Cluster", "Network"],
        ["Prediction"] = ["Data", "Learning", "Analyses"],
        ["Jobs"] =
        [
            "Network", "Data", "Learning", "Analyses", "Hocon", "Configuration", "Reports", "Computations", "Simulation", "Runs",
            "Prediction",
        ],
        ["Torch.Jobs"] = ["Data", "Learning", "Torch", "Runs", "Prediction", "Jobs"],
        ["Hosting"] = ["Jobs", "Node", "Seed"],
        ["Cli"] =
        [
            "Simulation", "Federation", "Data", "Configuration", "Reports", "Computations", "Sites",
            "Daemon", "Runs", "Hocon", "Network", "Storage", "Cluster", "Seed", "Node", "Analyses", "Torch",
        ],
    };

    /// <summary>The project files of src, by their short names.</summary>
    public static IReadOnlyDictionary<string, string> Files { get; } = SourceTree.Paths()
        .Where(path => path.StartsWith("src/", StringComparison.Ordinal) && path.EndsWith(".csproj", StringComparison.Ordinal))
        .ToDictionary(Name);

    /// <summary>Compares the projects' references with what is allowed.</summary>
    public static IEnumerable<Finding> Check(IReadOnlyDictionary<string, string[]> found)
    {
        foreach ((string project, string[] references) in found)
        {
            if (!Allowed.TryGetValue(project, out string[]? allowed))
            {
                yield return new Finding(Files.GetValueOrDefault(project, project), 1, "this project has no place among the arrows; decide what it may reference");
                continue;
            }

            foreach (string reference in references.Except(allowed))
            {
                yield return new Finding(Files.GetValueOrDefault(project, project), 1, $"{project} -> {reference} is not allowed; {project} may reference {(allowed.Length == 0 ? "nothing of ours" : string.Join(", ", allowed))}");
            }

            foreach (string reference in allowed.Except(references))
            {
                yield return new Finding(Files.GetValueOrDefault(project, project), 1, $"{project} -> {reference} is gone; take the arrow out of this test and the architecture page");
            }
        }

        foreach (string project in Allowed.Keys.Except(found.Keys))
        {
            yield return new Finding(Files.GetValueOrDefault(project, project), 1, "the project is not there");
        }
    }

    /// <summary>Returns a project that is part of a reference cycle, or null.</summary>
    public static string? Cycle(IReadOnlyDictionary<string, string[]> found)
    {
        bool Reaches(string from, string to, HashSet<string> seen) =>
            found.GetValueOrDefault(from, []).Any(next => next == to || (seen.Add(next) && Reaches(next, to, seen)));
        return found.Keys.FirstOrDefault(project => Reaches(project, project, []));
    }

    /// <summary>The references as the project files state them.</summary>
    public static IReadOnlyDictionary<string, string[]> Read() =>
        Files.ToDictionary(file => file.Key, file => Included(file.Value, "ProjectReference").Select(Name).ToArray());

    public static IEnumerable<string> Included(string path, string element) =>
        XDocument.Parse(SourceTree.Read(path)).Descendants(element).Select(item => item.Attribute("Include")!.Value.Replace('\\', '/'));

    private static string Name(string path) => Path.GetFileNameWithoutExtension(path).Replace("FedActors.", "", StringComparison.Ordinal);
}
