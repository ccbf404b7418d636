namespace FedActors.Node.Sessions;

/// <summary>
/// What a node follows by itself: the queue's runs one after the other, or one concurrent run. A concurrent run keeps its
/// finished update, strategy memory and downloads in a directory of its own; the queue keeps them in the node's state directory.
/// </summary>
/// <param name="Name">The concurrent run; empty for the queue.</param>
/// <param name="NodeState">The node's state directory.</param>
internal sealed record NodeLane(string Name, string NodeState)
{
    public const string Memory = "memory";

    private const string Runs = "runs", NameFile = "name";
    private const int ReadableMax = 40, DigestDigits = 16;

    public bool IsQueue => Name.Length == 0;

    // Names may differ in case only, or have what file names may not.
    private string Root => Path.Combine(NodeState, Runs,
        $"{string.Concat(Name.Take(ReadableMax).Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-'))}-"
        + Sha256Digest.Of(Encoding.UTF8.GetBytes(Name)).ToString()[..DigestDigits]);

    /// <summary>The concurrent runs that an earlier process has begun and not seen end.</summary>
    public static IReadOnlyList<NodeLane> Unfinished(string nodeState) =>
        Path.Combine(nodeState, Runs) is var runs && Directory.Exists(runs)
        ? [.. Directory.GetDirectories(runs).Select(root => Path.Combine(root, NameFile)).Where(File.Exists)
            .Select(file => new NodeLane(File.ReadAllText(file), nodeState)).Where(lane => !lane.IsQueue)]
        : [];

    /// <summary>Where this lane keeps working files of that kind.</summary>
    /// <param name="options">The node with the run's data set, or as it adds up statistics.</param>
    public string PathOf(string kind, NodeOptions options) => IsQueue ? Path.Combine(options.State, kind)
        : Path.GetFullPath(Path.Combine(Root, kind, Path.GetRelativePath(NodeState, options.State)));

    public void CreateDirectory()
    {
        Directory.CreateDirectory(Root);
        File.WriteAllText(Path.Combine(Root, NameFile), Name);
    }

    /// <param name="keepsMemory">Whether the run may be resumed, so that what its strategy keeps here is still needed.</param>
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
