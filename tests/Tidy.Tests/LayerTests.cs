namespace Tidy.Tests;

/// <summary>Checks the projects against the table of layers in the source tree's README.</summary>
public sealed class LayerTests
{
    // The lowest layer is first. A row's first cell names the layer, and its second cell links to the projects.
    private static readonly string[][] Rows =
        [.. SourceTree.Read("src/README.md").Split('\n').Where(line => line.StartsWith('|')).Select(line => line.Split('|'))];

    [Fact]
    public void Every_project_is_listed_in_the_layer_of_its_folder() => Assert.All(ProjectArrows.Files, file =>
    {
        Assert.True(LayerOf(file.Key) >= 0, $"Add {file.Key} to a layer in src/README.md.");
        if (file.Value.Split('/') is [_, var folder, _, _])
        {
            Assert.Equal(folder, Rows[LayerOf(file.Key)][1].Trim());
        }
    });

    [Fact]
    public void No_project_references_a_higher_layer() => Assert.Empty(Upward(ProjectArrows.Read()));

    [Fact]
    public void A_reference_to_a_higher_layer_is_found() => Assert.Equal(
        ["Data -> Sites", "Data -> Cli"],
        Upward(new Dictionary<string, string[]> { ["Data"] = ["Core", "Analyses", "Sites", "Cli"] }));

    private static IEnumerable<string> Upward(IReadOnlyDictionary<string, string[]> references) =>
        from project in references
        from used in project.Value
        where LayerOf(used) > LayerOf(project.Key)
        select $"{project.Key} -> {used}";

    private static int LayerOf(string project) =>
        Array.FindIndex(Rows, row => row[2].Contains($"[{project}](", StringComparison.Ordinal));
}
