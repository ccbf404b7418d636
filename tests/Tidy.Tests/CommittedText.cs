using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>
/// Finds text that no committed file may contain: machine-specific paths, package registry addresses, and empty catch blocks
/// without a comment.
/// </summary>
public static partial class CommittedText
{
    public static IEnumerable<Finding> Check(string path, string text)
    {
        foreach (Match match in MachinePath().Matches(text))
        {
            yield return new Finding(path, Line(text, match.Index), $"{match.Value} is a path of one machine; make it relative or a setting");
        }

        foreach (Match match in RegistryHost().Matches(text))
        {
            yield return new Finding(path, Line(text, match.Index), $"{match.Value} is a registry's host; which registry is used is the machine's own setting");
        }
    }

    public static IEnumerable<Finding> EmptyCatches(SourceFile file) =>
        EmptyCatch().Matches(file.Text).Select(match => new Finding(file.Path, Line(file.Text, match.Index), "an empty catch swallows an error"));

    public static bool IsText(string path) => Path.GetExtension(path) is "" or ".cs" or ".csproj" or ".props" or ".targets" or ".sln" or ".json" or ".conf"
        or ".md" or ".txt" or ".sh" or ".yml" or ".yaml" or ".config" or ".csv" or ".svg" or ".html" or ".editorconfig" or ".gitignore"
        or ".py" or ".toml" or ".ipynb";

    private static int Line(string text, int index) => text.AsSpan(0, index).Count('\n') + 1;

    [GeneratedRegex(@"\bcatch\s*(\([^)]*\)\s*)?\{\s*\}")]
    private static partial Regex EmptyCatch();

    // Each pattern is put together so that this file does not break its own rule.
    [GeneratedRegex(@"(?<![\w.~*])/(?:wo" + @"rk|ro" + @"ot|ho" + @"me)/\w")]
    private static partial Regex MachinePath();

    [GeneratedRegex(@"\b(?:api\.nu" + @"get\.org|nu" + @"get\.org|py" + @"pi\.org|registry\.np" + @"mjs\.org|crates" + @"\.io|proxy\.go" + @"lang\.org|registry-1\.do" + @"cker\.io|mcr\.micro" + @"soft\.com)\b")]
    private static partial Regex RegistryHost();
}
