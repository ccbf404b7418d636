using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>
/// Released messages, help texts and samples cite pages of the manual. If such a page moves, a pointer page stays at its path.
/// </summary>
public sealed partial class PointerPageTests
{
    private static readonly string[] PointerPages =
    [
        .. new[]
        {
            "ANALYSES", "CERTIFICATES", "CLUSTER", "COMBINATIONS", "DATA-PROTECTION", "DATA-SETS", "EVALUATION",
            "FLOWER-AND-NVFLARE", "INSTALLING", "MONITORING", "OPERATIONS", "PACING", "PREDICTIONS", "PROJECTS",
            "PROTOCOL", "PYTHON", "SANDBOX", "SITES", "SLOW-LINKS", "STRATEGIES", "TABLES", "TRAINERS", "TRAINING", "TREES",
        }.Select(name => $"docs/{name}.md"),
        .. new[]
        {
            "analyses", "automatic-model", "automatic-training", "boosted-trees", "calendars", "dotnet", "evaluation",
            "fine-tuning", "flower-and-nvflare", "notebooks", "predictions", "pytorch-scripts", "rows-and-columns", "site-models",
            "slow-links", "stragglers", "strategies", "tables", "torchsharp",
        }.Select(name => $"docs/models/{name}.md"),
        .. new[] { "embedding", "installing", "monitoring", "retraining" }.Select(name => $"docs/operate/{name}.md"),
        .. new[] { "data-protection", "masks-and-noise", "projects", "sandbox", "site-policy" }
            .Select(name => $"docs/protect/{name}.md"),
    ];

    [Fact]
    public void The_folders_of_pointer_pages_have_only_those_the_index_and_the_privacy_guide() => Assert.Equal(
        PointerPages.Concat(["docs/README.md", "docs/PRIVACY.md"]).Order(StringComparer.Ordinal),
        SourceTree.Paths().Where(path => PointerPages.Any(page => FolderOf(page) == FolderOf(path)))
            .Order(StringComparer.Ordinal));

    [Fact]
    public void A_pointer_page_is_one_line_that_links_to_existing_pages() => Assert.All(PointerPages, path =>
    {
        string text = SourceTree.Read(path);

        Assert.DoesNotContain('\n', text.TrimEnd());
        Assert.Matches(Link(), text);
        Assert.Empty(DocLinks.Check(path, text));
    });

    [Theory]
    [InlineData("CLUSTER", "reference/dotnet.md#actors-of-your-own")]
    [InlineData("operate/embedding", "../reference/dotnet.md#actors-of-your-own")]
    [InlineData("PROTOCOL", "reference/input-files.md#table-files")]
    [InlineData("PROTOCOL", "reference/output-files.md#model-files")]
    [InlineData("TRAINERS", "reference/python.md#fine-tuning")]
    [InlineData("TRAINERS", "reference/trainer-protocol.md")]
    public void A_pointer_page_leads_to_the_sections_that_releases_name(string name, string section) =>
        Assert.Contains($"]({section})", SourceTree.Read($"docs/{name}.md"), StringComparison.Ordinal);

    [Theory]
    [InlineData("docs/reference/http-api.md")]
    [InlineData("docs/reference/input-files.md#table-files")]
    [InlineData("docs/reference/output-files.md#model-files")]
    [InlineData("docs/reference/refusals.md")]
    [InlineData("docs/reference/trainer-protocol.md")]
    [InlineData("docs/tutorials/private-results.md")]
    public void The_other_pages_that_releases_cite_are_still_in_place(string citation) =>
        Assert.Empty(DocLinks.Check("message.txt", citation));

    [Fact]
    public void Current_files_cite_no_pointer_page() => SourceTree.RequireNone(
        "Cite the page that the pointer leads to.",
        SourceTree.Paths().Where(CommittedText.IsText).SelectMany(path => FindCitations(path, SourceTree.Read(path))));

    [Theory]
    [InlineData("src/C.cs", "See docs/#.md.", 1)]
    [InlineData("docs/guides/tables.md", "[a](../#.md)", 1)]
    [InlineData("docs/guides/tables.md", "[a](#.md) [b](../README.md)", 0)]
    public void A_mention_or_link_of_a_pointer_page_is_found(string path, string text, int count) =>
        Assert.Equal(count, FindCitations(path, text.Replace("#", "TREES", StringComparison.Ordinal)).Count());

    private static IEnumerable<Finding> FindCitations(string path, string text)
    {
        var mentions = Mention().Matches(text).Select(match => (match.Index, Page: match.Value));
        var links = Link().Matches(text).Select(match => (match.Index, Page: ResolveLink(path, match.Groups["file"].Value)));
        return mentions.Concat(links)
            .Where(citation => PointerPages.Contains(citation.Page))
            .Select(citation => new Finding(path, text.AsSpan(0, citation.Index).Count('\n') + 1, $"{citation.Page} has moved"));
    }

    private static string ResolveLink(string path, string file) =>
        Path.GetRelativePath(SourceTree.Root, Path.Combine(SourceTree.Root, FolderOf(path), file)).Replace('\\', '/');

    private static string FolderOf(string path) => Path.GetDirectoryName(path)!;

    [GeneratedRegex(@"\bdocs/[\w/-]+\.md")]
    private static partial Regex Mention();

    [GeneratedRegex(@"\]\((?<file>[\w./-]+\.md)")]
    private static partial Regex Link();
}
