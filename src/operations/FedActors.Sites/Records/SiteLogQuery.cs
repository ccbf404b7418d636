namespace FedActors.Sites.Records;

/// <summary>
/// A filter for a site's log entries. The run filter never hides damaged lines, because they could belong to any run.
/// </summary>
internal sealed record SiteLogQuery
{
    private const long TailBytesMin = 1 << 16;

    /// <summary>
    /// Limits the result to entries of the named run and of the sub-runs that sum its column statistics and test scores.
    /// </summary>
    public string? Run { get; init; }

    public DateTimeOffset? Since { get; init; }

    /// <summary>Limits the result to this many of the newest matching entries.</summary>
    public int? Last { get; init; }

    /// <summary>Whether to omit the entries of training rounds, which make up most of a log.</summary>
    public bool HidesRounds { get; init; }

    /// <summary>Maps the name of a sub-run to the run that the operator started. Other names are returned unchanged.</summary>
    public static string MainRun(string run) => SumsRun.RunOf(run) ?? ScoresRun.Of(run)?.Run ?? ValidationRuns.Of(run)?.Run ?? run;

    /// <summary>
    /// Streams the matching entries in chronological order. With <see cref="Last"/>, only the end of the file is read if
    /// possible.
    /// </summary>
    public IEnumerable<SiteLogEntry> Read(string state)
    {
        if (Last is not { } last)
        {
            return SiteLog.Read(state).Where(Matches);
        }

        long length = new FileInfo(SiteLog.PathIn(state)) is { Exists: true } file ? file.Length : 0;
        for (long bytes = TailBytesMin; bytes < length / 4; bytes *= 8)
        {
            // Decisions come from a separate file, so some may be older than the log's tail. Skip those decisions so that they
            // do not count towards the requested number of entries.
            SiteLogEntry[] tail =
            [
                .. SiteLog.Read(state, bytes)
                    .SkipWhile(entry => entry.Kind is "approval" or "damaged" or PublicationLog.Kind or CodeFailures.LogKind)
                    .Where(Matches).TakeLast(last),
            ];
            if (tail.Length == last)
            {
                return tail;
            }
        }

        return SiteLog.Read(state).Where(Matches).TakeLast(last);
    }

    /// <summary>Gives each entry the project under which its run was last requested. Names of runs can recur.</summary>
    public static IEnumerable<SiteLogEntry> WithProjects(IEnumerable<SiteLogEntry> entries)
    {
        Dictionary<string, string?> projects = [];
        foreach (SiteLogEntry entry in entries)
        {
            string run = MainRun(entry.Run ?? "");
            if (entry is { Event: SiteLogEvent.Request, Kind: "run" } && entry.Run == run)
            {
                projects[run] = entry.Project;
            }

            yield return entry with { Project = entry.Project ?? projects.GetValueOrDefault(run) };
        }
    }

    private bool Matches(SiteLogEntry entry) => !(entry.Time < Since) && (entry.Event == SiteLogEvent.Damaged
        || ((Run is null || (entry.Run is { } run && (run == Run || MainRun(run) == Run)))
            && !(HidesRounds && IsOfRound(entry))));

    private static bool IsOfRound(SiteLogEntry entry) => entry is { Round: not null, Kind: not "sums", Run: { } run }
        && MainRun(run) == run;
}
