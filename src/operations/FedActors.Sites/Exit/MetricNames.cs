using System.Text.RegularExpressions;

namespace FedActors.Sites.Exit;

/// <summary>
/// Lets a metric of brought code leave only if the words of its name are in the admitted files. A name that the code builds from
/// its rows would otherwise leave as text. Thread-safe.
/// </summary>
/// <param name="withheld">Called once for each refused name.</param>
internal sealed partial class MetricNames(CodeArchive code, Action<string> withheld)
{
    // Enough for val_dice_class_12. Most scripts contain every single letter, so short words could spell anything.
    private const int DigitsMax = 2, WordsMax = 4, ShortWordLength = 2, ShortWordsMax = 1;
    private const int AllowedMax = 2 * NamedMetrics.CountMax, NamesMax = 1000;

    // The words that FedActors and training libraries add by themselves.
    private static readonly HashSet<string> Usual = ["loss", "accuracy", "train", "test", "val", "validation", "eval"];

    private readonly ConcurrentDictionary<string, bool> _known =
        new() { [AutomaticTask.LossName] = true, [AutomaticTask.OwnLossName] = true };
    private int _allowed;

    public IReadOnlyList<NamedMetric>? Filter(IReadOnlyList<NamedMetric>? metrics) => metrics?.Where(metric =>
        _known.TryGetValue(metric.Name, out bool isAllowed) ? isAllowed
            : _known.Count < NamesMax && _known.GetOrAdd(metric.Name, Allows)).ToArray();

    private bool Allows(string name)
    {
        bool isAllowed = Usual.Contains(name) || ((IsInCode(name, char.IsAsciiLetterOrDigit) || IsComposed(name))
            && Interlocked.Increment(ref _allowed) <= AllowedMax);
        if (!isAllowed)
        {
            withheld(name);
        }

        return isAllowed;
    }

    private bool IsComposed(string name)
    {
        string[] words = [.. Word().Matches(name).Select(word => word.Value)];
        int digits = name.Count(char.IsAsciiDigit), separators = name.Length - digits - words.Sum(word => word.Length);
        return digits <= DigitsMax && Math.Max(words.Length, separators) <= WordsMax
            && words.Count(word => word.Length <= ShortWordLength) <= ShortWordsMax
            && words.All(word => Usual.Contains(word) || IsInCode(word, char.IsAsciiLetter));
    }

    /// <summary>An assembly stores its strings in UTF-16.</summary>
    /// <param name="continues">Whether a neighbouring character makes the text a part of a longer token.</param>
    private bool IsInCode(string text, Func<char, bool> continues) => text.Length > 0 && code.Files.Any(file =>
        HasToken(file.Content.Span, Encoding.UTF8.GetBytes(text), 1, continues)
        || HasToken(file.Content.Span, Encoding.Unicode.GetBytes(text), 2, continues));

    private static bool HasToken(ReadOnlySpan<byte> content, ReadOnlySpan<byte> token, int unit, Func<char, bool> continues)
    {
        for (int from = 0; content[from..].IndexOf(token) is >= 0 and var offset; from += offset + 1)
        {
            (int before, int after) = (from + offset - unit, from + offset + token.Length);
            if ((before < 0 || !continues((char)content[before]))
                && (after == content.Length || !continues((char)content[after])))
            {
                return true;
            }
        }

        return false;
    }

    [GeneratedRegex("[^-_./@ 0-9]+")]
    private static partial Regex Word();
}
