namespace FedActors.Sites.Records;

/// <summary>
/// A choice of entries of a site's log. Damaged lines could have been of any run, so no run's filter hides them.
/// </summary>
internal sealed record SiteLogQuery
{
    private const long TailBytesMin = 1 << 16;

    /// <summary>Only this run, with the short runs that add up its column statistics and test scores.</summary>
    public string? Run { get; init; }

    public DateTimeOffset? Since { get; init; }

    /// <summary>Only so many of the newest entries that the other filters leave.</summary>
    public int? Last { get; init; }

    /// <summary>Whether to leave out the entries of training rounds, which are most of a log.</summary>
    public bool HidesRounds { get; init; }

    /// <summary>The run that an operator started, given its name or that of one of its short runs.</summary>
    public static string MainRun(string run) => SumsRun.RunOf(run) ?? ScoresRun.Of(run)?.Run ?? ValidationRuns.Of(run)?.Run ?? run;

    /// <summary>
    /// The entries in order of time. They are streamed, and <see cref="Last"/> reads little more of the file than it needs.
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
            // Decisions from before the tail come with it, since they have their own file. They must not count as part of it.
            SiteLogEntry[] tail =
            [
                .. SiteLog.Read(state, bytes).SkipWhile(entry => entry.Kind is "approval" or "damaged").Where(Matches)
                    .TakeLast(last),
            ];
            if (tail.Length == last)
            {
                return tail;
            }
        }

        return SiteLog.Read(state).Where(Matches).TakeLast(last);
    }

    private bool Matches(SiteLogEntry entry) => !(entry.Time < Since) && (entry.Event == SiteLogEvent.Damaged
        || ((Run is null || (entry.Run is { } run && (run == Run || MainRun(run) == Run)))
            && !(HidesRounds && IsOfRound(entry))));

    private static bool IsOfRound(SiteLogEntry entry) => entry is { Round: not null, Kind: not "sums", Run: { } run }
        && MainRun(run) == run;
}
