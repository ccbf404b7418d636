namespace Tidy.Tests;

/// <summary>Checks the solution's project references, its packages, and the table that describes a round.</summary>
public sealed class ArchitectureTests
{
    // These come with Akka.Cluster or ASP.NET Core, or are needed only to compile.
    private static readonly string[] Implied =
        ["Akka", "Akka.Remote", "Microsoft.Extensions.Logging.Abstractions", "Microsoft.CodeAnalysis.BannedApiAnalyzers"];

    [Fact]
    public void Projects_reference_what_the_architecture_allows_and_nothing_else() => SourceTree.RequireNone(
        "The arrows between projects are few and decided (docs/reference/architecture.md).",
        ProjectArrows.Check(ProjectArrows.Read()));

    [Fact]
    public void No_project_reaches_itself() => Assert.Null(ProjectArrows.Cycle(ProjectArrows.Read()));

    [Fact]
    public void The_kernel_has_one_package() => Assert.Equal(
        ["System.Numerics.Tensors"], ProjectArrows.Included("src/runtime/FedActors.Kernel/FedActors.Kernel.csproj", "PackageReference"));

    [Fact]
    public void The_hosting_package_has_all_packages_that_its_assemblies_refer_to()
    {
        IReadOnlyDictionary<string, string[]> projects = ProjectArrows.Read();
        HashSet<string> reached = ["Hosting"];
        while (reached.SelectMany(project => projects[project]).Any(reached.Add))
        {
            continue;
        }

        Assert.Empty(reached.SelectMany(project => ProjectArrows.Included(ProjectArrows.Files[project], "PackageReference"))
            .Except([.. ProjectArrows.Included("packages/Hosting/Hosting.csproj", "PackageReference"), .. Implied]));
    }

    [Fact]
    public void The_round_table_names_what_exists()
    {
        string page = SourceTree.Read(RoundTable.Path);
        Assert.True(RoundTable.Names(page).Count >= 10, $"{RoundTable.Path}: the round table (columns Stage and Where) names {RoundTable.Names(page).Count} places; a round has more.");
        SourceTree.RequireNone("Who follows the table must find each step under the name it gives.", RoundTable.Check(page, SourceTree.Sources));
    }

    [Fact]
    public void The_reading_path_has_at_most_twelve_files_and_4000_lines()
    {
        string path = SourceTree.Read(RoundTable.Path).Split("\n## ").Single(part => part.StartsWith("Reading path", StringComparison.Ordinal));
        string[] files = [.. path.Split("](../../").Skip(1).Select(link => link[..link.IndexOf(')', StringComparison.Ordinal)])];

        Assert.InRange(files.Length, 1, 12);
        Assert.InRange(files.Sum(file => SourceTree.Read(file).Count(letter => letter == '\n')), 1, 4000);
    }

    [Fact]
    public void The_fault_checklist_names_tests_that_exist()
    {
        string page = SourceTree.Read(FaultChecklist.Path);
        Assert.Contains("| 52 |", page, StringComparison.Ordinal);
        SourceTree.RequireNone("A fault is shown by the test that the table names.", FaultChecklist.Check(page, SourceTree.Files));
    }
}
