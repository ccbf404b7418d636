using System.Globalization;

namespace Shared;

/// <summary>A check that has failed with this random seed, now or in the past.</summary>
/// <param name="Subject">What is checked, such as a kind of model.</param>
internal sealed record FailedDraw(string Check, string Subject, int Seed);

/// <summary>Reads the file that lists all draws that have ever failed. Closing a known gap leaves it unchanged.</summary>
internal static class FailedDraws
{
    public const string FileName = "tests/failed-seeds.txt";

    public static IReadOnlyList<FailedDraw> All { get; } =
    [
        .. File.ReadLines(Path.Combine(AppContext.BaseDirectory, "../../../..", FileName))
            .Select(line => line.Trim()).Where(line => line is [not '#', ..]).SelectMany(ParseLine),
    ];

    public static IEnumerable<int> ListSeeds(string check, string subject) =>
        All.Where(draw => draw.Check == check && draw.Subject == subject).Select(draw => draw.Seed);

    private static IEnumerable<FailedDraw> ParseLine(string line)
    {
        if (line.Split('|', StringSplitOptions.TrimEntries) is not [var check, var subjects, var seeds])
        {
            throw new FormatException($"{FileName}: expected \"check | subjects | seeds\", but found: {line}");
        }

        return from subject in subjects.Split(',', StringSplitOptions.TrimEntries)
               from seed in seeds.Split(',')
               select new FailedDraw(check, subject, int.Parse(seed, CultureInfo.InvariantCulture));
    }
}
