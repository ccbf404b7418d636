namespace Tidy.Tests;

/// <summary>Checks the structural rules that let a reader study one folder or project at a time.</summary>
public sealed class StructureTests
{
    [Fact]
    public void The_folders_of_a_project_depend_on_each_other_in_one_direction() => SourceTree.RequireNone(
        "Folders must not form a dependency cycle. Move the type to the folder that needs it, or pass in what is used of it.",
        FolderCycles.Check(SourceTree.Sources));

    [Fact]
    public void Only_the_projects_that_run_Akkas_analyzers_use_Akka() => Assert.Equal(
        ["Actors", "Cluster", "Hosting", "Node", "Seed"],
        SourceTree.Sources.Where(file => file.Text.Contains("using Akka", StringComparison.Ordinal))
            .Select(file => SourceTree.ProjectOf(file.Path)).Distinct().Order());

    [Theory]
    [InlineData("Low field;")]
    [InlineData("int Use() => Low.Constant;")]
    [InlineData("int Use() => (int)Level.One;")]
    [InlineData("string Use() => nameof(Low);")]
    [InlineData("object Use() => new Low.Nested();")]
    [InlineData("Callback<int> field;")]
    [InlineData("[Marker] int field;")]
    [InlineData("int Use() => 1.Twice();")]
    [InlineData("int Use() => 1.Half;")]
    [InlineData("void Use(FromPackage value) => value.Configure();")]
    public void Every_kind_of_reference_can_close_a_cycle(string member) =>
        Assert.Contains("High.cs:2 uses", Assert.Single(TwoFolders(member)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("int Low => 1; int Use() => Low;")]
    [InlineData("string Use() => \"Low\"; // Low")]
    [InlineData("int Twice() => 2; int Use() => this.Twice();")]
    [InlineData("int Use(FromPackage value) => value.Half;")]
    public void The_same_word_with_another_meaning_is_no_reference(string member) => Assert.Empty(TwoFolders(member));

    [Fact]
    public void A_cycle_through_the_root_and_a_subfolder_is_reported_at_its_thinnest_edge()
    {
        Finding finding = Assert.Single(Cycles(
            new("src/FedActors.P/Root.cs", "class Root { A a; A2 b; }"),
            new("src/FedActors.P/A/A.cs", "class A { B b; B2 c; } class A2;"),
            new("src/FedActors.P/A/B/B.cs", "class B2;\nclass B { Root root; }")));

        Assert.Equal(
            "src/FedActors.P/A/B/B.cs:2: cycle A/B -> (root) -> A -> A/B; its thinnest edge is the first: B.cs:2 uses Root",
            finding.ToString());
    }

    [Fact]
    public void Types_of_one_folder_may_use_each_other() =>
        Assert.Empty(Cycles(
            new("src/FedActors.P/A/A.cs", "class A { B b; }"), new("src/FedActors.P/A/B.cs", "class B { A a; }")));

    private static IEnumerable<Finding> Cycles(params SourceFile[] files) => FolderCycles.Check(files);

    // Folder A uses folder B twice. Neither namespace matches its folder.
    private static IEnumerable<Finding> TwoFolders(string memberOfB) => Cycles(
        new("src/FedActors.P/Usings.cs", "global using One; global using Two;"),
        new("src/FedActors.P/B/High.cs", $"namespace Two; class Other;\nclass High {{ {memberOfB} }}"),
        new("src/FedActors.P/A/Low.cs", """
            namespace One;
            class Low { High high; Other other; public const int Constant = 1; public class Nested; }
            enum Level { One }
            delegate void Callback<T>();
            class MarkerAttribute : System.Attribute;
            static class Extensions
            {
                public static int Twice(this int value) => 2 * value;
                public static void Configure(this FromPackage value) { }
                extension(int value) { public int Half => value / 2; }
            }
            """));
}
