using System.Text.RegularExpressions;

namespace FedActors.Federation.Code;

/// <summary>
/// Applies .gitignore files as Git does, also where Git is not installed or the folder is no repository. It reads those in and
/// below a folder, and those above it within its repository.
/// </summary>
internal sealed class GitIgnore
{
    private readonly string _folder, _top;
    private readonly Dictionary<string, Rule[]> _rules = [];

    public GitIgnore(string folder)
    {
        (_folder, _top) = (folder, FindRepository(folder) ?? folder);

        // A folder that the repository ignores as a whole is no part of it, as in a home folder whose only rule is "*".
        if (IsExcludedBelow(_top, folder))
        {
            _top = folder;
        }
    }

    /// <summary>Whether a rule names this file or folder itself. The folders above it are not judged.</summary>
    public bool Names(string path)
    {
        bool isFolder = Directory.Exists(path);
        for (string? parent = Path.GetDirectoryName(path); parent is not null; parent = Path.GetDirectoryName(parent))
        {
            // The last matching rule of the nearest file decides.
            string inside = Path.GetRelativePath(parent, path).Replace('\\', '/');
            if (Array.FindLast(ReadRules(parent), rule => rule.Matches(inside, isFolder)) is { } decisive)
            {
                return !decisive.IsNegated;
            }

            if (parent == _top)
            {
                break;
            }
        }

        return false;
    }

    /// <summary>Whether a rule names the file, or a folder between it and the folder of this instance.</summary>
    public bool Excludes(string path) => IsExcludedBelow(_folder, path);

    private static string? FindRepository(string? folder) =>
        folder is null || Path.Exists(Path.Combine(folder, ".git")) ? folder : FindRepository(Path.GetDirectoryName(folder));

    private static Rule? ParseRule(string line)
    {
        string pattern = line.EndsWith(@"\ ", StringComparison.Ordinal) ? line : line.TrimEnd(' ');
        bool isNegated = pattern.StartsWith('!'), needsFolder = pattern.EndsWith('/');
        pattern = pattern[(isNegated ? 1 : 0)..].TrimEnd('/');
        if (pattern is "" || line.StartsWith('#'))
        {
            return null;
        }

        // A pattern without a slash matches at any depth.
        string[] parts = pattern.Contains('/') ? pattern.TrimStart('/').Split('/') : ["**", pattern];
        string folders = string.Concat(parts[..^1].Select(part => part == "**" ? "([^/]+/)*" : $"{TranslateName(part)}/"));
        string name = parts[^1] == "**" ? ".+" : TranslateName(parts[^1]);
        try
        {
            return new Rule(new Regex($"^{folders}{name}$", RegexOptions.NonBacktracking), isNegated, needsFolder);
        }
        catch (RegexParseException)
        {
            // In Git too, a malformed range matches nothing.
            return null;
        }
    }

    private static string TranslateName(string glob)
    {
        var regex = new StringBuilder();
        for (int at = 0; at < glob.Length; at++)
        {
            if (glob[at] == '[' && at + 2 < glob.Length && glob.IndexOf(']', at + 2) is > 0 and var end)
            {
                string members = glob[(at + 1)..end].Replace("[", @"\[");
                regex.Append(members[0] is '!' or '^' ? "[^/" + members[1..] : "[" + members).Append(']');
                at = end;
                continue;
            }

            regex.Append(glob[at] switch
            {
                '*' => "[^/]*",
                '?' => "[^/]",
                '\\' when at + 1 < glob.Length => Regex.Escape($"{glob[++at]}"),
                var letter => Regex.Escape($"{letter}"),
            });
        }

        return regex.ToString();
    }

    private bool IsExcludedBelow(string top, string path) =>
        path.Length > top.Length && (Names(path) || IsExcludedBelow(top, Path.GetDirectoryName(path)!));

    private Rule[] ReadRules(string parent)
    {
        if (!_rules.TryGetValue(parent, out Rule[]? rules))
        {
            string file = Path.Combine(parent, ".gitignore");
            rules = File.Exists(file) ? [.. File.ReadLines(file).Select(ParseRule).OfType<Rule>()] : [];
            _rules.Add(parent, rules);
        }

        return rules;
    }

    private sealed record Rule(Regex Pattern, bool IsNegated, bool NeedsFolder)
    {
        public bool Matches(string path, bool isFolder) => (isFolder || !NeedsFolder) && Pattern.IsMatch(path);
    }
}
