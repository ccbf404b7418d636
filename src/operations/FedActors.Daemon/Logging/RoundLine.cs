using System.Text.RegularExpressions;

namespace FedActors.Daemon.Logging;

/// <summary>Shortens the line of a round for a terminal, where it would otherwise wrap in the middle of a number.</summary>
internal static partial class RoundLine
{
    public const int Columns = 120;

    /// <summary>Leaves out the longest parts until the line fits. The round and the count of its updates stay.</summary>
    public static string Fit(string line)
    {
        List<string> parts = [.. PartStart().Split(line)];
        while (parts.Sum(part => part.Length) > Columns && parts.Skip(1).Where(IsOptional).MaxBy(part => part.Length) is { } longest)
        {
            parts.Remove(longest);
        }

        return string.Concat(parts);
    }

    private static bool IsOptional(string part) => !part.StartsWith("  counted ", StringComparison.Ordinal);

    [GeneratedRegex("(?=  [^ ]|; )")]
    private static partial Regex PartStart();
}
