using System.Formats.Tar;

namespace FedActors.Federation.Code;

/// <summary>
/// The code that a run brings: a ustar file of regular files in order, without times, owners or permissions of their own. It is
/// not compressed, so its bytes do not depend on a compressor, and it cannot expand. Every instance has been validated.
/// </summary>
internal sealed class CodeArchive
{
    public const int BytesMax = 256 << 20, FilesMax = 1000;
    private const int BlockBytes = 512, TypeOffset = 156;

    private CodeArchive(ReadOnlyMemory<byte> bytes, Sha256Digest digest)
    {
        (Bytes, Digest, Files) = (bytes, digest, FilesIn(bytes));
        RequireNames(Files);
        Entry = (Find(CodeEntry.FileName) is { } file ? CodeEntry.Read(file) : null)
            ?? throw Refusal($"its {CodeEntry.FileName} is missing, damaged or from a later release");
        if (new[] { Entry.File, Entry.Checkpoint }.FirstOrDefault(name => name is not null && Find(name) is null) is { } absent)
        {
            throw Refusal($"it lacks {Shown(absent)}, which {CodeEntry.FileName} names");
        }
    }

    public ReadOnlyMemory<byte> Bytes { get; }

    /// <summary>The SHA-256 digest of <see cref="Bytes"/>.</summary>
    public Sha256Digest Digest { get; }

    public CodeEntry Entry { get; }

    /// <summary>All files by name, including that of <see cref="Entry"/>.</summary>
    public IReadOnlyList<CodeFile> Files { get; }

    /// <exception cref="MalformedInputException">The files exceed a limit, or a name is not allowed.</exception>
    public static CodeArchive Of(CodeEntry entry, IEnumerable<CodeFile> files)
    {
        CodeFile[] all = [.. files.Append(entry.ToFile()).OrderBy(file => file.Name, StringComparer.Ordinal)];
        RequireSize(all.Sum(file => (long)file.Content.Length), all.Length);
        RequireNames(all);
        using var bytes = new MemoryStream();
        using (var writer = new TarWriter(bytes, TarEntryFormat.Ustar, leaveOpen: true))
        {
            Array.ForEach(all, file => Write(writer, file));
        }

        ReadOnlyMemory<byte> written = bytes.GetBuffer().AsMemory(0, (int)bytes.Length);
        return new(written, Sha256Digest.Of(written.Span));
    }

    /// <param name="digest">The digest that the archive must have; null for a file that this machine's owner has named.</param>
    /// <exception cref="MalformedInputException">The archive is refused.</exception>
    public static CodeArchive Open(string path, Sha256Digest? digest)
    {
        using FileStream file = File.OpenRead(path);
        return Read(file, digest);
    }

    /// <inheritdoc cref="Open"/>
    public static CodeArchive Read(Stream file, Sha256Digest? digest)
    {
        RequireSize(file.Length, files: 0);
        byte[] bytes = new byte[file.Length];
        file.Position = 0;
        file.ReadExactly(bytes);
        return Read(bytes, digest);
    }

    /// <inheritdoc cref="Open"/>
    public static CodeArchive Read(ReadOnlyMemory<byte> bytes, Sha256Digest? digest)
    {
        var found = Sha256Digest.Of(bytes.Span);
        return digest is not { } named || named == found ? new(bytes, found)
            : throw Refusal($"its digest is {found.Short}, but {named.Short} was named");
    }

    /// <exception cref="MalformedInputException">A limit is exceeded.</exception>
    public static void RequireSize(long bytes, int files)
    {
        if (bytes > BytesMax || files > FilesMax)
        {
            throw Refusal($"it has more than {(files > FilesMax ? $"{FilesMax} files" : $"{BytesMax >> 20} MiB")}. Have the "
                + "sites install large packages, and send weights with model.from");
        }
    }

    public CodeFile? Find(string name) => Files.FirstOrDefault(file => file.Name == name);

    /// <summary>Writes the files into a new folder, which appears only when it is complete.</summary>
    /// <param name="isDurable">Whether the files are for a user to keep, and so must survive a power failure.</param>
    public void ExtractTo(string folder, bool isDurable = false)
    {
        string part = $"{Path.TrimEndingDirectorySeparator(folder)}.{Guid.NewGuid():n}.part";
        Directory.CreateDirectory(part);
        try
        {
            foreach (CodeFile file in Files)
            {
                string path = Path.Combine(part, file.Name);
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                using var stream = new FileStream(path, FileMode.CreateNew);
                stream.Write(file.Content.Span);
                stream.Flush(flushToDisk: isDurable);
            }

            Directory.Move(part, folder);
        }
        catch
        {
            Directory.Delete(part, recursive: true);
            throw;
        }
    }

    /// <summary>Returns the settings that run this code from the folder into which it was extracted.</summary>
    public ModelOptions Over(ModelOptions model, string folder)
    {
        string? In(string? name) => name is null ? null : Path.GetFullPath(Path.Combine(folder, name));
        bool isAssembly = Entry.Kind == ModelKind.Module;
        return model with
        {
            Kind = Entry.Kind, Class = Entry.Class, Checkpoint = In(Entry.Checkpoint),
            Script = isAssembly ? null : In(Entry.File), Assembly = isAssembly ? In(Entry.File) : null,
        };
    }

    private static void Write(TarWriter writer, CodeFile file)
    {
        using MemoryStream content = StreamOf(file.Content);
        try
        {
            writer.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, file.Name)
            {
                DataStream = content, ModificationTime = DateTimeOffset.UnixEpoch,
                Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead,
            });
        }
        catch (ArgumentException)
        {
            throw Refusal($"the path {Shown(file.Name)} is too long. A name may have 100 bytes, and its folders 155");
        }
    }

    private static List<CodeFile> FilesIn(ReadOnlyMemory<byte> bytes)
    {
        List<CodeFile> files = [];
        for (ReadOnlyMemory<byte> rest = bytes; rest.Span.ContainsAnyExcept((byte)0);)
        {
            RequireSize(bytes.Length, files.Count + 1);
            (string Name, long Length) entry = HeaderOf(rest);
            long end = BlockBytes + ((entry.Length + BlockBytes - 1) / BlockBytes * BlockBytes);
            if (entry.Length is < 0 or > BytesMax || end > rest.Length)
            {
                throw Refusal($"it ends inside {Shown(entry.Name)}");
            }

            files.Add(new(entry.Name, rest.Slice(BlockBytes, (int)entry.Length)));
            rest = rest[(int)end..];
        }

        return files;
    }

    private static (string Name, long Length) HeaderOf(ReadOnlyMemory<byte> rest)
    {
        // The reader would merge extended headers into the next entry, so the type is checked before it sees them.
        if (rest.Length < BlockBytes || rest.Span[TypeOffset] != (byte)TarEntryType.RegularFile)
        {
            throw Refusal("it is not a tar file of regular files. Links, folders and devices are not allowed");
        }

        try
        {
            using var reader = new TarReader(StreamOf(rest));
            return reader.GetNextEntry() is UstarTarEntry entry ? (entry.Name, entry.Length) : throw new InvalidDataException();
        }
        catch (Exception error) when (error is InvalidDataException or IOException or ArgumentException or OverflowException
            or FormatException or NotSupportedException)
        {
            throw Refusal("it has a header that is damaged or not in the ustar format");
        }
    }

    private static void RequireNames(IReadOnlyList<CodeFile> files)
    {
        var seen = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach ((int at, string name) in files.Select(file => file.Name).Index())
        {
            string folder = $"{name}/";
            string? flaw = CodeFile.FlawOfName(name)
                ?? (!seen.Add(name) ? "occurs twice, if case is ignored"
                : files.Any(other => other.Name.StartsWith(folder, StringComparison.OrdinalIgnoreCase)) ? "is a file and a folder"
                : at > 0 && string.CompareOrdinal(files[at - 1].Name, name) > 0 ? "is out of order" : null);
            if (flaw is not null)
            {
                throw Refusal($"{Shown(name)} {flaw}");
            }
        }
    }

    private static MemoryStream StreamOf(ReadOnlyMemory<byte> bytes) =>
        MemoryMarshal.TryGetArray(bytes, out ArraySegment<byte> part) && part.Array is { } array
            ? new(array, part.Offset, part.Count, writable: false) : new(bytes.ToArray());

    private static string Shown(string name) => $"\"{JsonEncodedText.Encode(ShownText.Shorten(name, 120))}\"";

    private static MalformedInputException Refusal(string reason) => new("the code's archive", $"{reason}.");
}
