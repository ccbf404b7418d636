using System.Text.Json.Nodes;

namespace FedActors.Cli.Site;

/// <summary><c>fedactors site log</c>: prints each request, decision and disclosure. All output formats are streamed.</summary>
internal static class SiteLogCommand
{
    private const int BufferBytes = 1 << 16;

    private static readonly string[] TimeFormats =
    [
        "yyyy-MM-dd", "yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK",
        "yyyy-MM-dd HH:mmK", "yyyy-MM-dd HH:mm:ss.FFFFFFFK", "yyyy-MM-dd HH:mm:ss 'UTC'",
    ];

    public static Command Build()
    {
        Option<string?> run = Options.Text("--run", "NAME", "Show only this run, including its column statistics and test "
            + "scores.");
        Option<string?> since = Options.Text(
            "--since", "TIME", "Show only entries since this time: 2030-03-01, 2030-03-01T14:30 (UTC), or an age such as 90m, "
                + "12h or 7d.");
        Option<int?> last = Options.Count("--last", "Show only the newest N entries.");
        Option<string?> csv = Options.Text("--csv", "FILE", "Export all fields as CSV to this file. Use '-' for standard "
            + "output.");
        return new DocumentedCommand("log", "Show the site's log: each request, its decision, and the values that were "
            + "disclosed.",
            "fedactors site log --kit kits/anna --last 20", "fedactors site log --kit kits/anna --run heart-study --csv left.csv")
        {
            run, since, last, csv,
        }.AtSite((site, parsed) =>
        {
            var query = new SiteLogQuery
            {
                Run = parsed.GetValue(run), Last = parsed.GetValue(last),
                Since = parsed.GetValue(since) is { } time ? TimeOf(time, DateTimeOffset.UtcNow) : null,
            };
            long count = 0, damaged = 0;
            IEnumerable<SiteLogEntry> entries = query.Read(site.State).Select(entry =>
            {
                (count, damaged) = (count + 1, damaged + (entry.Event == SiteLogEvent.Damaged ? 1 : 0));
                return entry;
            });
            switch (parsed.GetValue(csv))
            {
                case "-" when parsed.WantsJson:
                    throw new UsageException(
                        "--csv - and --json both write to standard output; specify a file for --csv, or remove one of them.");
                case "-":
                    Write(Console.OpenStandardOutput(), SiteLogCsv.Lines(entries));
                    break;
                case { } file:
                    Export(file, site, SiteLogCsv.Lines(entries));
                    JsonAnswer.Print(parsed, () => new JsonObject { ["file"] = file, ["entries"] = count, ["damaged"] = damaged },
                        $"Wrote {count} {(count == 1 ? "entry" : "entries")} to {SafeText.Visible(file)}.");
                    break;
                default:
                    Write(Console.OpenStandardOutput(), parsed.WantsJson ? Json(entries) : Text(entries));
                    break;
            }

            ErrorLine.Warn(damaged > 0
                ? [$"{Figures.Count((int)damaged, "line")} of {SiteLog.PathIn(site.State)} cannot be read."] : []);
            ErrorLine.Warn(count == damaged && UnknownRun(site, query.Run) is { } unknown ? [unknown] : []);
        });
    }

    /// <summary>Parses an age or a timestamp. A timestamp without an offset is interpreted as UTC.</summary>
    public static DateTimeOffset TimeOf(string text, DateTimeOffset now)
    {
        if (text is [.. var digits, var unit and ('s' or 'm' or 'h' or 'd')] && uint.TryParse(digits, out uint age))
        {
            double seconds = age * unit switch { 's' => 1.0, 'm' => 60, 'h' => 3600, _ => 86_400 };
            return now.AddSeconds(-Math.Min(seconds, now.ToUnixTimeSeconds()));
        }

        return DateTimeOffset.TryParseExact(
            text, TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time)
            ? time
            : throw new UsageException(
                $"--since is '{text}'; expected a date (2030-03-01), a time (2030-03-01T14:30, in UTC) or an age (90m, 12h, "
                + "7d).");
    }

    private static IEnumerable<string> Text(IEnumerable<SiteLogEntry> entries) =>
        entries.SelectMany(Lines).DefaultIfEmpty("No entries.").Select(line => $"{line}\n");

    private static IEnumerable<string> Lines(SiteLogEntry entry)
    {
        string run = entry.Run is null ? "" : $"{entry.Run}: ";
        string details = SiteText.Details(entry) is { Length: > 0 } some ? $" ({some})" : "";
        string head =
            $"{SiteText.Time(entry.Time)}  {SiteText.Event(entry),-13}  {SafeText.Line($"{run}{entry.Summary}{details}")}";
        return SiteText.Values(entry).Select(line => $"    {line}").Prepend(head);
    }

    public static IEnumerable<string> Json(IEnumerable<SiteLogEntry> entries) => entries
        .Select((entry, i) => $"{(i > 0 ? "," : "")}\n{JsonSerializer.Serialize(entry, SiteJson.Default.SiteLogEntry)}")
        .Prepend("{\"entries\":[").Append("\n]}\n");

    public static void Export(string file, SiteRecords? site, IEnumerable<string> pieces)
    {
        OutputPlace.RequireFile("--csv", file);
        if (site is not null && IsRecordOf(site, file))
        {
            throw new UsageException($"--csv is {file}, which is one of the node's own records; specify another file.");
        }

        ResultFiles.Write(ResultFiles.FollowLink(file), stream => Write(stream, pieces));
    }

    private static bool IsRecordOf(SiteRecords site, string file)
    {
        string state = Path.TrimEndingDirectorySeparator(Path.GetFullPath(site.State)) + Path.DirectorySeparatorChar;
        return File.Exists(file) && Path.GetFullPath(file).StartsWith(state, StringComparison.Ordinal)
            && !file.EndsWith(".csv", StringComparison.Ordinal);
    }

    public static void Write(Stream stream, IEnumerable<string> pieces)
    {
        using var output = new StreamWriter(stream, bufferSize: BufferBytes, leaveOpen: true);
        foreach (string piece in pieces)
        {
            output.Write(piece);
        }
    }

    /// <summary>
    /// Returns a warning if the named run is unknown, so that a typing error is not mistaken for a run that disclosed nothing.
    /// </summary>
    private static string? UnknownRun(SiteRecords site, string? name)
    {
        string[] runs = name is null ? [] : [.. SiteLog.Read(site.State).Select(entry => entry.Run).OfType<string>().Distinct()];
        return name is null || runs.Contains(name) || runs.Select(SiteLogQuery.MainRun).Contains(name) ? null : SafeText.Line(
            $"the log has no run named '{name}'. Runs in the log: "
            + $"{string.Join(", ", runs.Select(SiteLogQuery.MainRun).Distinct().DefaultIfEmpty("none"))}.");
    }
}
