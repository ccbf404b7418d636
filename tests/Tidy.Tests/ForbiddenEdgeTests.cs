namespace Tidy.Tests;

/// <summary>
/// Keeps the general runtime from using more of the <see cref="TabularModule"/>. An edge is one file that uses one type.
/// FEDACTORS_WRITE_EDGES=1 removes the edges that are gone from the list, and never adds one.
/// </summary>
public sealed class ForbiddenEdgeTests
{
    private const string ListPath = "tests/Tidy.Tests/forbidden-edges.txt";

    private static readonly Lazy<ILookup<string, TypeReference>> Present = new(() => FindEdges(SourceTree.Sources));

    private readonly string[] _lines = SourceTree.Read(ListPath).TrimEnd().Split('\n');

    [Fact]
    public void The_general_runtime_has_no_new_edge_to_the_module() => SourceTree.RequireNone(
        "The general runtime must not use tables, studies or governance. Move the code into the module, or put an interface "
        + "between them.",
        from edge in Present.Value.ExceptBy(_lines, edge => edge.Key)
        let first = edge.First()
        select new Finding(first.FromPath, first.Line, $"uses {first.Type}"));

    [Fact]
    public void An_edge_that_is_gone_is_no_longer_listed()
    {
        string[] gone = [.. _lines.Where(line => !line.StartsWith('#') && !Present.Value.Contains(line))];
        if (Environment.GetEnvironmentVariable("FEDACTORS_WRITE_EDGES") == "1")
        {
            File.WriteAllText(Path.Combine(SourceTree.Root, ListPath), string.Join('\n', _lines.Except(gone)) + "\n");
            return;
        }

        SourceTree.RequireNone(
            "These edges are gone. Remove them with FEDACTORS_WRITE_EDGES=1 ./fedactors test ForbiddenEdge.",
            gone.Select(edge => new Finding(ListPath, Array.IndexOf(_lines, edge) + 1, edge)));
    }

    [Fact]
    public void Every_entry_of_the_declaration_names_a_source_file() => Assert.DoesNotContain(
        TabularModule.Members.Concat(TabularModule.Users),
        entry => !SourceTree.Sources.Any(file => TabularModule.Covers(entry, file.Path)));

    [Theory]
    [InlineData("src/FedActors.Node/Part.cs", "Node/Part -> Ledger")]
    [InlineData("src/FedActors.Node/ProgramLog.cs", "Node/ProgramLog -> Ledger")]
    [InlineData("src/operations/FedActors.Daemon/Nodes/Step.cs", "Daemon/Nodes/Step -> Ledger")]
    [InlineData("src/FedActors.Node/Program.cs", null)]
    [InlineData("src/FedActors.Cli/Site/Command.cs", null)]
    [InlineData("src/FedActors.Analyses/Method.cs", null)]
    public void Only_a_use_by_the_general_runtime_is_an_edge(string user, string? expected)
    {
        SourceFile used = new("src/operations/FedActors.Sites/Ledger.cs", "class Ledger { User back; }");

        Assert.Equal(expected, FindEdges([used, new(user, "class User { Ledger first, second; }")]).SingleOrDefault()?.Key);
    }

    [Fact]
    public void A_method_of_the_platform_is_not_taken_for_an_extension_of_the_module() => Assert.Empty(FindEdges(
    [
        new("src/operations/FedActors.Sites/A.cs", "static class A { public static void Append(this int value) { } }"),
        new("src/FedActors.Node/Part.cs", "class Part { void Use(FromPackage list) => list.Append(); }"),
    ]));

    private static ILookup<string, TypeReference> FindEdges(IEnumerable<SourceFile> sources)
    {
        string[] paths = [.. sources.Select(file => file.Path)];
        HashSet<string> runtime = [.. paths.Where(TabularModule.IsGeneralRuntime)];
        HashSet<string> module = [.. paths.Where(TabularModule.Contains)];
        return new TypeReferences(sources) { GuessesExtensions = false }
            .Find((from, to) => runtime.Contains(from) && module.Contains(to))
            .ToLookup(reference => $"{TabularModule.Shorten(reference.FromPath)} -> {reference.Type}");
    }
}
