using System.Text.RegularExpressions;

namespace FedActors.Reports.Summaries;

/// <summary>State machines and trainers know sites only by number.</summary>
internal static partial class NumberedSites
{
    /// <summary>Replaces the client numbers in a message with the names of the sites that have one.</summary>
    public static string WithNames(string sentence, Func<int, string?> nameOf) => Number().Replace(
        sentence, match => nameOf(int.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture)) ?? match.Value);

    [GeneratedRegex(@"(?<![\w-])client-([0-9]{1,6})\b")]
    private static partial Regex Number();
}
