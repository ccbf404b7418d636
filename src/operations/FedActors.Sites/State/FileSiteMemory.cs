namespace FedActors.Sites.State;

/// <summary>
/// Persists a node's run history in <c>memory.json</c>. An unreadable file is an error, because a node without its history
/// could not detect a rollback.
/// </summary>
internal static class FileSiteMemory
{
    private const string FileName = "memory.json";

    // A copy of the client-level cost, which must outlast a history that is deleted to restart a run.
    private const string SpentName = "client-ledger.json";

    // The next task usually arrives together with a commit, and one write then saves both.
    private static readonly TimeSpan CommitWaitMax = TimeSpan.FromMilliseconds(100);

    /// <param name="policy">The site's policy, whose <c>total-epsilon-max</c> limits the spending of all runs together.</param>
    /// <param name="writeFailed">Called with each error that <paramref name="report"/> describes.</param>
    /// <param name="time">Lets a commit wait briefly for the next write. The caller must flush before it ends.</param>
    public static SiteMemory Open(
        string directory, Func<DateOnly> today, Action<string> report, SitePolicy? policy = null,
        Action<Exception>? writeFailed = null, TimeProvider? time = null)
    {
        DurableFile.CreateDirectory(directory);
        SiteState state = (Load(Path.Combine(directory, FileName)) ?? SiteState.Empty) with { Spent = ReadSpent(directory) };
        directory = Path.GetFullPath(directory);
        string path = Path.Combine(directory, FileName), copy = Path.Combine(directory, SpentName);
        SpentPrivacy copied = default;
        bool SaveBoth(SiteState next)
        {
            if (next.Spent != copied && Save(copy, SiteState.Empty with { Spent = next.Spent }, report, writeFailed))
            {
                copied = next.Spent;
            }

            return Save(path, next, report, writeFailed) && copied == next.Spent;
        }

        var memory = new SiteMemory(today, state, SaveBoth)
        {
            Affords = policy?.TotalEpsilonMax is { } most ? spent => spent.Epsilon(policy.TotalDelta) <= most : null,
        };
        if (time?.CreateTimer(_ => memory.Flush(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan) is { } timer)
        {
            memory.FlushSoon = () => timer.Change(CommitWaitMax, Timeout.InfiniteTimeSpan);
        }

        return memory;
    }

    /// <summary>Returns what client-level privacy has cost so far, without changing the directory.</summary>
    public static SpentPrivacy ReadSpent(string directory) =>
        new(((string[])[FileName, SpentName]).Max(name => Load(Path.Combine(directory, name))?.Spent.InverseSquares ?? 0));

    /// <summary>Returns the latest runs in which the node has begun a round.</summary>
    public static string[] ListRuns(string directory) =>
        [.. Load(Path.Combine(directory, FileName))?.Runs.Select(run => run.RunId) ?? []];

    private static SiteState? Load(string path)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        try
        {
            return (JsonSerializer.Deserialize(File.ReadAllBytes(path), StateJson.Default.KeptMemory) ?? throw new FormatException("it is empty")).State();
        }
        catch (Exception error) when (error is JsonException or FormatException)
        {
            throw new MalformedInputException(path, $"this node's run history cannot be read: {error.Message.TrimEnd('.')}. "
                + "Restore the file, or delete it to start with an empty history.");
        }
    }

    private static bool Save(string path, SiteState state, Action<string> report, Action<Exception>? writeFailed)
    {
        try
        {
            DurableFile.Replace(path, file => JsonSerializer.Serialize(file, KeptMemory.Of(state), StateJson.Default.KeptMemory));
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            report($"This node's run history could not be written to {path}: {error.Message}");
            writeFailed?.Invoke(error);
            return false;
        }
    }
}
