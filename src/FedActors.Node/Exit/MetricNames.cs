using System.Text.RegularExpressions;

namespace FedActors.Node.Exit;

/// <summary>
/// Lets a metric of brought code leave only if the words of its name are in the admitted files. A name that the code builds from
/// its rows would otherwise leave as text. Thread-safe.
/// </summary>
/// <param name="withheld">Called once for each refused name.</param>
internal sealed partial class MetricNames(CodeArchive code, Action<string> withheld)
{
    // Enough to number classes, as in dice_12.
    private const int DigitsMax = 2, NamesMax = 1000;

    // The words that FedActors and training libraries add by themselves.
    private static readonly HashSet<string> Usual = ["loss", "accuracy", "train", "test", "val", "validation", "eval"];

    private readonly ConcurrentDictionary<string, bool> _known = new() { [AutomaticTask.LossName] = true };

    public IReadOnlyList<NamedMetric>? Filter(IReadOnlyList<NamedMetric>? metrics) => metrics?.Where(metric =>
        _known.TryGetValue(metric.Name, out bool isAllowed) ? isAllowed
            : _known.Count < NamesMax && _known.GetOrAdd(metric.Name, Allows)).ToArray();

    private bool Allows(string name)
    {
        bool isAllowed = Usual.Contains(name) || IsInCode(name) || (name.Count(char.IsAsciiDigit) <= DigitsMax
            && Word().Matches(name).All(word => Usual.Contains(word.Value) || IsInCode(word.Value)));
        if (!isAllowed)
        {
            withheld(name);
        }

        return isAllowed;
    }

    /// <summary>An assembly stores its strings in UTF-16.</summary>
    private bool IsInCode(string text) => new[] { Encoding.UTF8.GetBytes(text), Encoding.Unicode.GetBytes(text) }
        .Any(bytes => code.Files.Any(file => file.Content.Span.IndexOf(bytes) >= 0));

    [GeneratedRegex("[^-_./@ 0-9]+")]
    private static partial Regex Word();
}
