using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>Finds references to files and headings that do not exist.</summary>
public static partial class DocLinks
{
    /// <summary>Checks the relative links of a Markdown page, and the <c>docs/</c> paths that any other file mentions.</summary>
    public static IEnumerable<Finding> Check(string path, string text)
    {
        bool isPage = path.EndsWith(".md", StringComparison.Ordinal);
        foreach (Match match in (isPage ? Link() : Mention()).Matches(text))
        {
            string file = match.Groups["file"].Value, anchor = match.Groups["anchor"].Value;
            string target = Path.Combine(SourceTree.Root, file.Length == 0 ? path : Path.Combine(isPage ? Path.GetDirectoryName(path)! : "", file));
            if (!Path.Exists(target) || (anchor.Length > 0 && !Anchors(File.ReadAllText(target)).Contains(anchor)))
            {
                yield return new Finding(path, text.AsSpan(0, match.Index).Count('\n') + 1, $"{file}#{anchor}".TrimEnd('#') + " does not exist");
            }
        }
    }

    private static IEnumerable<string> Anchors(string page) =>
        Heading().Matches(page).Select(match => Punctuation().Replace(match.Groups[1].Value.ToLowerInvariant(), "").Replace(' ', '-'));

    [GeneratedRegex(@"\]\((?<file>[\w./-]*)(?:#(?<anchor>[\w-]+))?\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"\b(?<file>docs/[\w/-]+\.md)(?:#(?<anchor>[\w-]+))?")]
    private static partial Regex Mention();

    [GeneratedRegex(@"(?m)^#+ (.*)$")]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex Punctuation();
}
