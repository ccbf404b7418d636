namespace FedActors.Daemon.Nodes;

/// <summary>
/// An address at which a node follows runs: the default address of the run queue, or one run's named address. The latter keeps
/// its finished update and downloads in a separate directory. Files that outlast a run do not depend on the address.
/// </summary>
/// <param name="Name">The name of the concurrent run; empty for the run queue.</param>
/// <param name="NodeState">The node's state directory.</param>
internal sealed record NodeLane(string Name, string NodeState)
{
    private const string Runs = "runs", NameFile = "name";
    private const int ReadableMax = 40, DigestDigits = 16;

    public bool IsQueue => Name.Length == 0;

    // The directory for this concurrent run's files. The directory name includes a digest, because run names can differ only in
    // case or contain characters that are invalid in file names.
    private string Root => Path.Combine(NodeState, Runs,
        $"{string.Concat(Name.Take(ReadableMax).Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-'))}-"
        + Sha256Digest.Of(Encoding.UTF8.GetBytes(Name)).ToString()[..DigestDigits]);

    /// <summary>Returns the directories of the named addresses that a process has followed but not finished.</summary>
    public static string[] ListDirectories(string nodeState) =>
        Path.Combine(nodeState, Runs) is var runs && Directory.Exists(runs) ? Directory.GetDirectories(runs) : [];

    /// <summary>Returns the names of those addresses.</summary>
    public static IReadOnlyList<string> ListUnfinished(string nodeState, ILogger log)
    {
        string[] names = [];
        Tidy(log, () => names = [.. ListDirectories(nodeState)
            .Select(root => Path.Combine(root, NameFile)).Where(File.Exists).Select(File.ReadAllText)]);
        return names;
    }

    /// <summary>Returns the path of the working files of the given kind, for the run queue or for this concurrent run.</summary>
    /// <param name="options">The node's options for the run's data set, or for a step that sums statistics.</param>
    public string PathOf(string kind, NodeOptions options) => IsQueue ? Path.Combine(options.State, kind)
        : Path.GetFullPath(Path.Combine(Root, kind, Path.GetRelativePath(NodeState, options.State)));

    /// <returns>Whether the directory is new.</returns>
    public bool CreateDirectory()
    {
        bool isNew = !Directory.Exists(Root);
        Directory.CreateDirectory(Root);
        File.WriteAllText(Path.Combine(Root, NameFile), Name);
        return isNew;
    }

    public void DeleteDirectory(ILogger log) => Tidy(log, () => Directory.Delete(Root, recursive: true));

    public ILogger LogIn(ILogger node) => IsQueue ? node : node.ForRun(Name);

    /// <param name="isLasting">Whether another try at the same run would fail too.</param>
    public void LogTrouble(ILogger log, string reason, bool isLasting = false)
    {
        string run = IsQueue ? "the run queue's current run" : "the run";
        string when = isLasting ? "if the run ends and is resumed" : $"in {SiteLifecycle.Retry.TotalSeconds} s";
        log.Event(LogLevel.Error, "run-trouble",
            $"this node has left {run}: {reason.TrimEnd('.')}. The node will try again {when}; its other runs are not affected",
            ("reason", reason));
    }

    public static void Tidy(ILogger log, Action tidy)
    {
        try
        {
            tidy();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            log.Event(
                LogLevel.Warning, "not-tidied", $"files of ended runs could not be removed from node.state: {error.Message}");
        }
    }
}
