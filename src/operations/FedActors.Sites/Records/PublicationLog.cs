namespace FedActors.Sites.Records;

/// <summary>
/// The log entries about what a steward's commands send. They have their own file, because a running node holds the main one.
/// </summary>
internal static class PublicationLog
{
    public const string Kind = "catalogue";

    public static string PathIn(string state) => Path.Combine(state, "catalogue-log.jsonl");

    public static IEnumerable<SiteLogEntry> Read(string state) =>
        JsonLines.Read(PathIn(state), SiteJson.Default.SiteLogEntry).OfType<SiteLogEntry>();

    /// <exception cref="IOException">The entry was not written, so the data that it describes must not be sent.</exception>
    public static void Write(string state, SiteLogEntry entry)
    {
        string path = PathIn(state);
        DurableFile.CreateDirectory(state);
        using var turn = new FileStream($"{path}.lock", FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        using FileStream file = JsonLines.OpenForAppend(path);
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(entry, SiteJson.Default.SiteLogEntry);
        file.Write(HashChain.LineAfter(HashChain.HeadOf(path), json));
        file.Flush(flushToDisk: true);
    }
}
