namespace FedActors.Network.Server;

/// <summary>
/// The spool files in a run's directory: <c>client-7/DIGEST.ROUND.ATTEMPT.SLOT.BYTES.part</c>, renamed to <c>.update</c> when
/// complete. The file name contains everything that a later process needs to resume the upload.
/// </summary>
internal sealed class SpoolDirectory
{
    private const string Partial = ".part", Whole = ".update", Prefix = "client-", Run = "run-";
    private const int RunDigits = 16;

    private readonly string _root;

    private readonly Func<string, string, SpoolPlace> _place;

    /// <summary>Opens the directory, creating it if necessary.</summary>
    /// <param name="place">Creates a file, given its initial path and its path when complete.</param>
    public SpoolDirectory(string root, Func<string, string, SpoolPlace> place)
    {
        (_root, _place) = (Path.GetFullPath(root), place);
        try
        {
            Directory.CreateDirectory(root);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(root, $"updates cannot be stored in this directory: {error.Message} Specify a "
                + "directory that this user can write to.");
        }
    }

    /// <summary>
    /// Returns a run's spool directory and deletes the directories of other runs. Round, attempt and slot numbers restart in
    /// each run, so another run's update could be mistaken for one from this run.
    /// </summary>
    public static string OfRun(string root, string runId)
    {
        string name = $"{Run}{Sha256Digest.Of(System.Text.Encoding.UTF8.GetBytes(runId).AsSpan()).ToString()[..RunDigits]}";
        try
        {
            if (Directory.Exists(root))
            {
                foreach (string other in Directory.EnumerateDirectories(root).Where(other => Path.GetFileName(other) is { } found && found != name && IsSpool(found)))
                {
                    Directory.Delete(other, recursive: true);
                }
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(root, "updates left by other runs cannot be removed from this directory: "
                + $"{error.Message} Specify a directory that only this seed node uses.");
        }

        return Path.Combine(root, name);
    }

    /// <summary>Returns the updates that an earlier process left in the directory. Other files are ignored.</summary>
    public IEnumerable<SpoolBody> TakeStock()
    {
        foreach (string directory in Directory.EnumerateDirectories(_root, Prefix + "*"))
        {
            if (!int.TryParse(Path.GetFileName(directory).AsSpan(Prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out int client))
            {
                continue;
            }

            foreach (string path in Directory.EnumerateFiles(directory))
            {
                if (Read(new ClientId(client), path) is { } body)
                {
                    yield return body;
                }
            }
        }
    }

    public SpoolBody Create(ClientId client, TaskKey key, Sha256Digest digest, long total)
    {
        string stem = Path.Combine(_root, Prefix + client.Value.ToString(CultureInfo.InvariantCulture), string.Create(CultureInfo.InvariantCulture,
            $"{digest}.{key.Round.Value}.{key.Attempt}.{key.Slot}.{total}"));
        Directory.CreateDirectory(Path.GetDirectoryName(stem)!);
        return new SpoolBody(client, key, digest, total, _place(stem + Partial, stem + Whole), 0);
    }

    /// <summary>
    /// Whether a directory is a run's spool, or a client's spool in the layout of earlier releases. Only such directories are
    /// ever deleted.
    /// </summary>
    private static bool IsSpool(string name) =>
        (name.StartsWith(Run, StringComparison.Ordinal) && name.Length == Run.Length + RunDigits && name[Run.Length..].All(char.IsAsciiHexDigitLower))
        || (name.StartsWith(Prefix, StringComparison.Ordinal) && int.TryParse(name.AsSpan(Prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out _));

    private static SpoolBody? Read(ClientId client, string path)
    {
        bool isWhole = path.EndsWith(Whole, StringComparison.Ordinal);
        string stem = Path.GetFileNameWithoutExtension(path);
        string[] words = stem.Split('.');
        if ((!isWhole && !path.EndsWith(Partial, StringComparison.Ordinal)) || words.Length != 5 || Sha256Digest.ReadName(words[0]) is not { } digest
            || !IsNumber(words[1], out long round) || !IsNumber(words[2], out long attempt) || !IsNumber(words[3], out long slot) || !IsNumber(words[4], out long total))
        {
            return null;
        }

        string complete = Path.Combine(Path.GetDirectoryName(path)!, stem + Whole);
        var place = FilePlace.Found(path, complete);
        long length = place.Length;
        if (length > total || (isWhole && length < total))
        {
            // The file is damaged, for example by a power failure. The node will upload it again.
            place.Remove(isRead: false);
            return null;
        }

        var key = new TaskKey(new RoundNumber((int)round), (int)attempt, (int)slot);
        return new SpoolBody(client, key, digest, total, place, length) { CompletedAt = File.GetLastWriteTimeUtc(path) };
    }

    private static bool IsNumber(string word, out long number) =>
        long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
