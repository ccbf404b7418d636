using System.Diagnostics;
using System.IO.Enumeration;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Tidy.Tests;

/// <summary>The groups of <c>./fedactors test</c> divide the tests: none is in no group, and none in two.</summary>
public sealed class TestGroupTests
{
    private const string ListPath = "tests/groups.txt";

    // The names "Class.Method" of each project. A class that inherits its tests has only "Class.".
    private static readonly ILookup<string, string> Tests = (
        from path in SourceTree.Paths()
        let project = Regex.Match(path, @"^tests/([^/]+\.Tests)/.*\.cs$|^python/tests/test_\w+\.py$")
        where project.Success
        let isPython = !project.Groups[1].Success
        from test in isPython ? ListPythonTests(SourceTree.Read(path)) : ListTests(SourceTree.Read(path))
        select (Project: isPython ? "Python" : project.Groups[1].Value, test)).ToLookup(each => each.Project, each => each.test);

    [Fact]
    public void Every_test_is_selected_by_exactly_one_group() =>
        Assert.Empty(Tests.SelectMany(project => FindMisplaced(Path.Combine(SourceTree.Root, ListPath), project.Key)));

    [Theory]
    [InlineData("mistyped LayerTests", 0)]
    [InlineData("one LayerTests\ntwo LayerTests.No_project", 2)]
    public void A_test_in_no_group_or_in_two_is_found(string entries, int groups)
    {
        string list = Path.GetTempFileName();
        File.WriteAllText(list, $"[groups]\ndefault\none\ntwo\n[Tidy.Tests]\n{entries}\n");
        string[] misplaced = [.. FindMisplaced(list, "Tidy.Tests")];
        File.Delete(list);

        Assert.Contains($"LayerTests.No_project_references_a_higher_layer is in {groups} groups", misplaced);
    }

    [Fact]
    public void Every_test_project_is_built_and_lies_where_the_runner_looks() => Assert.All(
        SourceTree.Paths().Where(path => path.EndsWith(".Tests.csproj", StringComparison.Ordinal)), path =>
        {
            Assert.Matches(@"^tests/([^/]+)/\1\.csproj$", path);
            Assert.Contains(path.Replace('/', '\\'), SourceTree.Read("FedActors.sln"), StringComparison.Ordinal);
        });

    [Fact]
    public void Every_listed_test_exists() => SourceTree.RequireNone(
        "A renamed test must not slip into the default group unnoticed.", FindUnknown(SourceTree.Read(ListPath)));

    [Fact]
    public void Unknown_projects_classes_and_methods_are_found()
    {
        const string List =
            "[Tidy.Tests]\na TestGroupTests.Every_listed\na TestGroupTests.Gone\na AbsentTests\n[Gone.Tests]\na all";
        Assert.Equal([3, 4, 6], FindUnknown(List).Select(finding => finding.Line));
    }

    private static IEnumerable<Finding> FindUnknown(string list)
    {
        string section = "";
        foreach ((int index, string line) in list.Split('\n').Index())
        {
            if (line is ['[', .. var name, ']'])
            {
                section = name;
            }
            else if (section != "groups" && line is [not '#', ..]
                && !Tests[section].Any(test => Names(line.Split(' ')[^1], test)))
            {
                yield return new Finding(ListPath, index + 1, $"there is no such test: {line}");
            }
        }
    }

    private static bool Names(string entry, string test) =>
        entry == "all" || test.StartsWith(entry.Contains('.') ? entry : $"{entry}.", StringComparison.Ordinal);

    /// <summary>Applies the filters that the runner's own script gives to each group.</summary>
    private static IEnumerable<string> FindMisplaced(string list, string project)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The runner needs bash.");
        const string Script = """
            source scripts/test-groups.sh
            groups_file="$1"
            for group in $(list_groups); do list_filters "$2" "$group" && echo ';'; done
            """;
        var start = new ProcessStartInfo("bash", ["-c", Script, "_", list, project]) { WorkingDirectory = SourceTree.Root };
        start.RedirectStandardOutput = true;
        using Process bash = Process.Start(start)!;
        string[][] groups =
            [.. bash.StandardOutput.ReadToEnd().Split(';')[..^1]
                .Select(text => text.Split('\n', StringSplitOptions.RemoveEmptyEntries))];
        return from test in Tests[project]
               let count = groups.Count(filters => Selects(filters, $"{project}.{test}"))
               where count != 1
               select $"{test} is in {count} groups";
    }

    private static bool Selects(string[] filters, string test)
    {
        bool isNamed = filters.Chunk(2).Any(filter => FileSystemName.MatchesSimpleExpression(filter[1], test));
        return filters is ["--filter-method", ..] ? isNamed : !isNamed;
    }

    private static IEnumerable<string> ListTests(string source) =>
        from type in CSharpSyntaxTree.ParseText(source).GetRoot()
            .DescendantNodes(node => node is not BaseTypeDeclarationSyntax).OfType<ClassDeclarationSyntax>()
        from method in type.Members.OfType<MethodDeclarationSyntax>().Where(method => method.AttributeLists.Count > 0)
            .Select(method => method.Identifier.Text).DefaultIfEmpty("")
        select $"{type.Identifier.Text}.{method}";

    private static IEnumerable<string> ListPythonTests(string source) =>
        from type in Regex.Split(source, @"(?m)^class (?=\w+Tests\b)").Skip(1)
        from method in Regex.Matches(type, @"(?<=def )test_\w+").Select(name => name.Value).DefaultIfEmpty("")
        select $"{Regex.Match(type, @"\w+").Value}.{method}";
}
