namespace Tidy.Tests;

/// <summary>The manual's pages can be found.</summary>
public sealed class ManualTests
{
    private static readonly string[] Pages = [.. SourceTree.Paths()
        .Where(path => path.StartsWith("docs/", StringComparison.Ordinal) && path.EndsWith(".md", StringComparison.Ordinal))];

    [Fact]
    public void Every_link_and_every_mentioned_page_exists() => SourceTree.RequireNone(
        "A reader must be able to follow every reference.",
        SourceTree.Paths().Where(CanCite).SelectMany(path => DocLinks.Check(path, SourceTree.Read(path))));

    [Theory]
    [InlineData("src/C.cs", "See #/guides/tables.md.", 0)]
    [InlineData("src/C.cs", "See #/TABLES.md.", 1)]
    [InlineData("hocon/a.conf", "See #/models/tables.md.", 1)]
    public void A_message_that_cites_a_missing_page_is_found(string path, string text, int count) =>
        Assert.Equal(count, DocLinks.Check(path, text.Replace("#", "docs", StringComparison.Ordinal)).Count());

    [Fact]
    public void A_missing_file_or_heading_is_found() => Assert.Equal(
        [2, 3],
        DocLinks.Check("docs/README.md", "[a](../README.md#limits) [b](#guides)\n[c](GONE.md)\n[d](../README.md#gone)").Select(link => link.Line));

    [Fact]
    public void The_index_of_decisions_lists_each_under_its_title() => Assert.All(
        Pages.Where(path => path.StartsWith("docs/decisions/0", StringComparison.Ordinal)),
        path => Assert.Contains(
            $"[{SourceTree.Read(path).Split('\n')[0][2..]}]({Path.GetFileName(path)})",
            SourceTree.Read("docs/decisions/README.md"), StringComparison.Ordinal));

    [Fact]
    public void The_index_lists_every_page() => Assert.All(
        Pages.Where(path => path != "docs/README.md" && !path.StartsWith("docs/decisions/0", StringComparison.Ordinal)),
        path => Assert.Contains($"]({path["docs/".Length..]})", SourceTree.Read("docs/README.md"), StringComparison.Ordinal));

    [Fact]
    public void A_guide_can_be_read_in_ten_minutes() => Assert.All(
        Pages.Where(path => path.StartsWith("docs/guides/", StringComparison.Ordinal)),
        path => Assert.InRange(SourceTree.Read(path).Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries).Length, 1, 1500));

    private static bool CanCite(string path) => CommittedText.IsText(path) || Path.GetExtension(path) is ".Dockerfile" or ".js";
}
