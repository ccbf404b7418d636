using System.Globalization;

namespace Shared;

/// <summary>A check that is known to fail with this random seed.</summary>
/// <param name="Subject">What is checked, such as a kind of model.</param>
/// <param name="Reason">The code of the failure, which the check defines.</param>
internal sealed record KnownGap(string Check, string Subject, int Seed, string Reason, string Description)
{
    /// <summary>Skips the test if the check has failed for this gap's reason, and fails it otherwise.</summary>
    /// <param name="reason">The code of the check's failure; null if it has passed.</param>
    /// <param name="detail">What the check has found, and how to repeat it.</param>
    public void Confirm(string? reason, string detail)
    {
        Assert.True(reason is not null, $"The check passes, so delete its line from {KnownGaps.FileName}. {detail}");
        Assert.True(reason == Reason, $"The check fails for the reason {reason}, but its known gap is {Reason}. {detail}");
        Assert.Skip($"known gap: {Description}\n{detail}");
    }
}

/// <summary>Reads the file that lists all known gaps.</summary>
internal static class KnownGaps
{
    public const string FileName = "tests/gaps.txt";

    public static IReadOnlyList<KnownGap> All { get; } =
        Parse(File.ReadLines(Path.Combine(AppContext.BaseDirectory, "../../../..", FileName)));

    /// <exception cref="FormatException">A line is incomplete.</exception>
    public static KnownGap[] Parse(IEnumerable<string> lines) =>
        [.. lines.Select(line => line.Trim()).Where(line => line is [not '#', ..]).SelectMany(ParseLine)];

    private static IEnumerable<KnownGap> ParseLine(string line)
    {
        string[] fields = line.Split('|', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (fields.Length != 5 || !int.TryParse(fields[2], CultureInfo.InvariantCulture, out int seed))
        {
            throw new FormatException($"{FileName}: expected \"check | subject | seed | reason | sentence\", but found: {line}");
        }

        return fields[1].Split(',').Select(subject => new KnownGap(fields[0], subject.Trim(), seed, fields[3], fields[4]));
    }
}
