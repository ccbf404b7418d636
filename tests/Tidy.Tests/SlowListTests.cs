using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>A slow test that is renamed must not slip into <c>./fedactors test --quick</c> unnoticed.</summary>
public sealed class SlowListTests
{
    private const string ListPath = "tests/slow.txt";

    [Fact]
    public void Every_slow_test_exists() =>
        SourceTree.RequireNone("An entry must name a test of the project above it.", Unknown(SourceTree.Read(ListPath)));

    [Fact]
    public void Unknown_projects_classes_and_methods_are_found()
    {
        const string List = "[Tidy.Tests]\nSlowListTests.Every_slow\nSlowListTests.Gone\nAbsentTests\n[Gone.Tests]\nall";
        Assert.Equal([3, 4, 6], Unknown(List).Select(finding => finding.Line));
    }

    private static IEnumerable<Finding> Unknown(string list)
    {
        string[] paths = [.. SourceTree.Paths().Where(path => Path.GetExtension(path) is ".cs" or ".py")], sources = [];
        foreach ((int index, string line) in list.Split('\n').Index())
        {
            if (line is ['[', .. var project, ']'])
            {
                string folder = project == "Python" ? "python/tests/" : $"tests/{project}/";
                sources = [.. paths.Where(path => path.StartsWith(folder, StringComparison.Ordinal)).Select(SourceTree.Read)];
            }
            else if (line is [not '#', ..] && !sources.Any(source => line == "all" || Declares(source, line.Split('.'))))
            {
                yield return new Finding(ListPath, index + 1, $"there is no test {line}");
            }
        }
    }

    private static bool Declares(string source, string[] name) =>
        Regex.IsMatch(source, $@"class {name[0]}\b") && (name.Length == 1 || source.Contains($" {name[1]}", StringComparison.Ordinal));
}
