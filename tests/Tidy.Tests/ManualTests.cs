namespace Tidy.Tests;

/// <summary>The manual's pages can be found.</summary>
public sealed class ManualTests
{
    private static readonly string[] Pages = [.. SourceTree.Paths()
        .Where(path => path.StartsWith("docs/", StringComparison.Ordinal) && path.EndsWith(".md", StringComparison.Ordinal))];

    [Fact]
    public void Every_link_and_every_mentioned_page_exists() => SourceTree.RequireNone(
        "A reader must be able to follow every reference.",
        SourceTree.Paths().Where(CommittedText.IsText).SelectMany(path => DocLinks.Check(path, SourceTree.Read(path))));

    [Fact]
    public void A_missing_file_or_heading_is_found() => Assert.Equal(
        [2, 3],
        DocLinks.Check("docs/README.md", "[a](../README.md#limits) [b](#reference)\n[c](GONE.md)\n[d](../README.md#gone)").Select(link => link.Line));

    // PointerPageTests covers the files that lie directly in docs.
    [Fact]
    public void The_index_lists_every_page() => Assert.All(
        Pages.Where(path => Path.GetFileName(Path.GetDirectoryName(path)) is not ("docs" or "decisions")),
        path => Assert.Contains($"]({path["docs/".Length..]})", SourceTree.Read("docs/README.md"), StringComparison.Ordinal));
}
