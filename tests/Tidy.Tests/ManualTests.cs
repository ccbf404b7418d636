namespace Tidy.Tests;

/// <summary>The README stays short, and the manual's pages can be found.</summary>
public sealed class ManualTests
{
    private static readonly string[] Pages = [.. SourceTree.Paths()
        .Where(path => path.StartsWith("docs/", StringComparison.Ordinal) && path.EndsWith(".md", StringComparison.Ordinal))];

    [Fact]
    public void The_readme_has_at_most_600_words() => Assert.InRange(Words("README.md"), 1, 600);

    [Fact]
    public void Every_link_and_every_mentioned_page_exists() => SourceTree.RequireNone(
        "A reader must be able to follow every reference.",
        SourceTree.Paths().Where(CommittedText.IsText).SelectMany(path => DocLinks.Check(path, SourceTree.Read(path))));

    [Fact]
    public void A_missing_file_or_heading_is_found() => Assert.Equal(
        [2, 3],
        DocLinks.Check("docs/README.md", "[a](../README.md#limits) [b](#reference)\n[c](GONE.md)\n[d](../README.md#gone)").Select(link => link.Line));

    [Fact]
    public void The_index_lists_every_page() => Assert.All(
        Pages.Where(path => path != "docs/README.md" && !path.StartsWith("docs/decisions/", StringComparison.Ordinal)),
        path => Assert.Contains($"]({path["docs/".Length..]})", SourceTree.Read("docs/README.md"), StringComparison.Ordinal));

    /// <summary>Counts as <c>wc -w</c> does.</summary>
    private static int Words(string path) => SourceTree.Read(path).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).Length;
}
