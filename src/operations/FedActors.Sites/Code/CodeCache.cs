namespace FedActors.Sites.Code;

/// <summary>The archives that runs have brought, named by digest. Each is verified whenever it is read.</summary>
internal sealed class CodeCache(string state)
{
    private readonly string _directory = Path.Combine(state, "code", "archives");

    public long BytesMax { get; init; } = 1L << 30;

    public int CountMax { get; init; } = 200;

    /// <summary>Returns null if the archive is absent or damaged.</summary>
    public CodeArchive? Find(string digest)
    {
        try
        {
            return Sha256Digest.ReadName(digest) is { } name && File.Exists(PathOf(name))
                ? CodeArchive.Open(PathOf(name), name) : null;
        }
        catch (Exception error) when (error is MalformedInputException or FileNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Stores an archive. To make room, it deletes the oldest ones, those without an approval first.</summary>
    /// <param name="active">The digests of active runs, which are never deleted.</param>
    /// <exception cref="IOException">The active runs leave no room.</exception>
    public void Add(CodeArchive code, IReadOnlyCollection<string> active, IReadOnlyCollection<string> approved)
    {
        static string DigestOf(FileInfo file) => Path.GetFileNameWithoutExtension(file.Name);
        List<FileInfo> kept = [.. Directory.CreateDirectory(_directory).GetFiles()
            .OrderBy(file => approved.Contains(DigestOf(file))).ThenBy(file => file.LastWriteTimeUtc)];
        while (kept.Count >= CountMax || kept.Sum(file => file.Length) + code.Bytes.Length > BytesMax)
        {
            FileInfo oldest = kept.Find(file => !active.Contains(DigestOf(file))) ?? throw new IOException(
                $"the code of other active runs fills {_directory}. The node tries again until one of them has ended");
            oldest.Delete();
            kept.Remove(oldest);
        }

        DurableFile.Replace(PathOf(code.Digest), file => file.Write(code.Bytes.Span), isDurable: false);
    }

    private string PathOf(Sha256Digest digest) => Path.Combine(_directory, $"{digest}.tar");
}
