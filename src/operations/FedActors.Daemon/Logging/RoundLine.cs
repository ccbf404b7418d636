using System.Text.RegularExpressions;

namespace FedActors.Daemon.Logging;

/// <summary>Shortens the line of a round for a terminal, where it would otherwise wrap in the middle of a number.</summary>
internal static partial class RoundLine
{
    public const int Columns = 120;

    /// <summary>
    /// Leaves out the longest parts until the line fits, beginning with those after the count of updates. The round and that
    /// count stay.
    /// </summary>
    public static string Fit(string line)
    {
        string[] parts = PartStart().Split(line);
        int counted = Array.FindIndex(parts, part => part.StartsWith("  counted ", StringComparison.Ordinal));
        int length = line.Length;
        foreach (int at in Enumerable.Range(1, parts.Length - 1).Where(at => at != counted)
            .OrderByDescending(at => (at > counted, parts[at].Length)).TakeWhile(_ => length > Columns))
        {
            length -= parts[at].Length;
            parts[at] = "";
        }

        return string.Concat(parts);
    }

    [GeneratedRegex("(?=  [^ ]|; )")]
    private static partial Regex PartStart();
}
