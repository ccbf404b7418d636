namespace FedActors.Node.Sessions;

/// <summary>
/// Either the run queue or one concurrent run; a node takes part in each independently. A concurrent run keeps its finished
/// update, strategy state and downloads in a separate directory. The run queue keeps these files in the node's state directory.
/// </summary>
/// <param name="Name">The name of the concurrent run; empty for the run queue.</param>
/// <param name="NodeState">The node's state directory.</param>
internal sealed record NodeLane(string Name, string NodeState)
{
    public const string Memory = "memory";

    private const string Runs = "runs", NameFile = "name";
    private const int ReadableMax = 40, DigestDigits = 16;

    public bool IsQueue => Name.Length == 0;

    // The directory for this concurrent run's files. The directory name includes a digest, because run names can differ only in
    // case or contain characters that are invalid in file names.
    private string Root => Path.Combine(NodeState, Runs,
        $"{string.Concat(Name.Take(ReadableMax).Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-'))}-"
        + Sha256Digest.Of(Encoding.UTF8.GetBytes(Name)).ToString()[..DigestDigits]);

    /// <summary>Returns the concurrent runs that an earlier process joined but did not finish.</summary>
    public static IReadOnlyList<NodeLane> Unfinished(string nodeState) =>
        Path.Combine(nodeState, Runs) is var runs && Directory.Exists(runs)
        ? [.. Directory.GetDirectories(runs).Select(root => Path.Combine(root, NameFile)).Where(File.Exists)
            .Select(file => new NodeLane(File.ReadAllText(file), nodeState)).Where(lane => !lane.IsQueue)]
        : [];

    /// <summary>Returns the path of the working files of the given kind, for the run queue or for this concurrent run.</summary>
    /// <param name="options">The node's options for the run's data set, or for a step that sums statistics.</param>
    public string PathOf(string kind, NodeOptions options) => IsQueue ? Path.Combine(options.State, kind)
        : Path.GetFullPath(Path.Combine(Root, kind, Path.GetRelativePath(NodeState, options.State)));

    public void CreateDirectory()
    {
        Directory.CreateDirectory(Root);
        File.WriteAllText(Path.Combine(Root, NameFile), Name);
    }

    /// <param name="keepsMemory">Whether to keep the strategy's state, so that the run can be resumed.</param>
    public void DeleteDirectory(bool keepsMemory)
    {
        if (!keepsMemory || !Directory.Exists(Path.Combine(Root, Memory)))
        {
            Directory.Delete(Root, recursive: true);
            return;
        }

        foreach (string directory in Directory.GetDirectories(Root).Where(directory => Path.GetFileName(directory) != Memory))
        {
            Directory.Delete(directory, recursive: true);
        }

        File.Delete(Path.Combine(Root, NameFile));
    }
}
