using System.Text.RegularExpressions;

namespace Shared;

/// <summary>
/// An excerpt of a command's output on a page. Times, durations, ports, digests, spacing and line breaks may differ from the
/// real output, and <c>...</c> stands for omitted text. Lines may come in any order, because streams and processes interleave.
/// </summary>
/// <param name="Text">The lines that the page shows.</param>
/// <param name="FiguresVary">Whether every number may differ, because it depends on timing or on privacy noise.</param>
internal sealed record ShownOutput(string Text, bool FiguresVary = false)
{
    private const string Number = @"\d+(?:[.,]\d+)*";

    private static readonly (string Pattern, string Name)[] Variables =
    [
        (@"\b\d{4}-\d\d-\d\d", "<date>"),
        (@"(?<!\d)\d\d:\d\d:\d\d(?:\.\d+)?", "<time>"),
        (@"(?<=[\w\]]):\d{4,5}\b|(?<=\bport )\d+", "<port>"),
        (@"(?<![\w.])[0-9a-f]{8,}\b", "<id>"),
        ($@"\b{Number} (?:ms|s|min|h)\b(?: {Number} (?:s|min)\b)?", "<duration>"),
    ];

    public IEnumerable<string> LinesMissingFrom(string output)
    {
        string printed = Normalise(output);
        return Text.Split('\n').Where(line => line.Trim() is not ("" or "...") && !Regex.IsMatch(printed, Pattern(line)));
    }

    private string Pattern(string line) => @"(?<!\S)"
        + string.Join(".*", Normalise(line.Trim()).Split("...").Select(part => Regex.Escape(part).Replace(@"\ ", @"\s")))
        + @"(?!\S)";

    private string Normalise(string text)
    {
        text = Regex.Replace(text, @"\s+", space => space.Value.Contains('\n') ? "\n" : " ");
        text = Variables.Aggregate(text, (result, variable) => Regex.Replace(result, variable.Pattern, variable.Name));
        return FiguresVary ? Regex.Replace(text, $@"(?<![\w-])[-+]?{Number}(?:[eE][-+]?\d+)?", "<number>") : text;
    }
}
