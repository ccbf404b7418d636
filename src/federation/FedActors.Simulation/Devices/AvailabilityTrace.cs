namespace FedActors.Simulation.Devices;

/// <summary>Reads a trace file: CSV with the header <c>seconds,site,state</c>, where state is <c>up</c> or <c>down</c>.</summary>
internal static class AvailabilityTrace
{
    private const string Header = "seconds,site,state", EarlierHeader = "seconds,centre,state";
    private const int LinesMax = 10_000_000;

    /// <summary>Reads the file and returns its transitions in time order.</summary>
    /// <exception cref="MalformedInputException">
    /// The file is missing or a line is invalid. The message gives the line and the column.
    /// </exception>
    public static IReadOnlyList<AvailabilityChange> Read(string path, int centres)
    {
        if (!File.Exists(path))
        {
            throw new MalformedInputException(path, "the trace file does not exist; specify the path of a CSV file with the header " + Header + ".");
        }

        var changes = new List<AvailabilityChange>();
        int number = 0;
        foreach (string line in File.ReadLines(path))
        {
            number++;
            if (number == 1)
            {
                RequireHeader(path, line);
            }
            else if (number > LinesMax)
            {
                throw new MalformedInputException(path, $"the file has more than {LinesMax} lines.");
            }
            else if (line.Length > 0)
            {
                changes.Add(Parse(path, number, line, centres));
            }
        }

        if (number == 0)
        {
            RequireHeader(path, "");
        }

        return [.. changes.OrderBy(change => change.At).ThenBy(change => change.Centre)];
    }

    private static void RequireHeader(string path, string line)
    {
        if (string.Join(',', line.Split(',', StringSplitOptions.TrimEntries)).ToLowerInvariant() is not (Header or EarlierHeader))
        {
            throw new MalformedInputException(path, $"line 1: the header is '{line}'; it must be '{Header}'.");
        }
    }

    private static AvailabilityChange Parse(string path, int number, string line, int centres)
    {
        string[] fields = line.Split(',', StringSplitOptions.TrimEntries);
        if (fields.Length != 3)
        {
            throw new MalformedInputException(path, $"line {number}: found {fields.Length} fields; expected 3: {Header}.");
        }

        if (!double.TryParse(fields[0], NumberStyles.Float, NumberFormatInfo.InvariantInfo, out double seconds) || !(seconds >= 0 && seconds <= 1e10))
        {
            throw new MalformedInputException(path, $"line {number}, column seconds: '{fields[0]}'; expected a number of "
                + "seconds from 0 to 1e10.");
        }

        if (!int.TryParse(fields[1], NumberStyles.None, NumberFormatInfo.InvariantInfo, out int centre) || centre >= centres)
        {
            throw new MalformedInputException(path, $"line {number}, column site: '{fields[1]}'; sites are numbered from 0 to "
                + $"{centres - 1}. For named sites, list their outages in fleet.sites or fleet.file instead.");
        }

        return fields[2] is "up" or "down"
            ? new AvailabilityChange(TimeSpan.FromSeconds(seconds), centre, fields[2] == "up")
            : throw new MalformedInputException(path, $"line {number}, column state: '{fields[2]}'; expected up or down.");
    }
}

/// <summary>One line of an availability trace file: the time at which a site becomes reachable or unreachable.</summary>
internal sealed record AvailabilityChange(TimeSpan At, int Centre, bool Up);

internal enum AvailabilityKind
{
    Always,

    /// <summary>Each site is available for a part of each period, with a random phase.</summary>
    DayNight,
    Trace,
}
