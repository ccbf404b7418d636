using System.Formats.Tar;
using System.IO.Compression;

namespace FedActors.Data.Tables.Formats;

/// <summary>
/// Provides access to the raw bytes of a table: the file itself, its gzip contents, or the single table in a ZIP or tar
/// archive.
/// </summary>
internal sealed class TableBytes
{
    // Every .xlsx workbook is a ZIP archive that contains the entry named by WorkbookPart.
    private const string WorkbookPart = "[Content_Types].xml", OpenDocumentPart = "mimetype";
    private const int TarMarkOffset = 257;

    private static readonly string[] Tables = [".csv", ".tsv", ".tab", ".txt", ".dat", ".data", ".xlsx", ".xls", ".xlsm", ".xlsb", ".parquet"];
    private static readonly string[] Remarks = ["readme", "license", "licence", "liesmich", "lisezmoi", "leeme", "leggimi"];

    private readonly string _path;
    private readonly TableOptions _options;
    private readonly bool _isTar;

    /// <exception cref="MalformedInputException">
    /// The file is an archive that does not contain exactly one table, or its compression ratio is too high.
    /// </exception>
    public TableBytes(string path, TableOptions options)
    {
        (_path, _options) = (path, options);
        using Stream bytes = Unpacked();
        Span<byte> start = stackalloc byte[TarMarkOffset + 6];
        start = start[..bytes.ReadAtLeast(start, start.Length, throwOnEndOfStream: false)];
        if (bytes is CheckedGzip)
        {
            // Decompress the whole file first. This is far faster than parsing, and rejects a truncated file or decompression
            // bomb before any row is stored.
            bytes.CopyTo(Stream.Null);
        }

        _isTar = start.EndsWith("ustar\0"u8) || (start.EndsWith("ustar "u8) && start.Contains((byte)0));
        if (_isTar)
        {
            Entry = FindInTar();
        }
        else if (bytes.CanSeek && start is [(byte)'P', (byte)'K', 3, 4, ..] or [(byte)'P', (byte)'K', 5, 6, ..])
        {
            using ZipArchive archive = OpenZip(bytes);
            Entry = IsWorkbook(archive) ? null : FindInZip(archive);
        }
    }

    /// <summary>The name of the table within the archive; null if the file is not an archive.</summary>
    public string? Entry { get; }

    public static Stream OpenFile(string path, TableOptions options) =>
        options.OpenFile?.Invoke(path) ?? new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, 1 << 16, FileOptions.SequentialScan);

    /// <summary>Whether this ZIP archive is an Excel workbook.</summary>
    public bool IsWorkbook()
    {
        using Stream bytes = OpenForJumps();
        using ZipArchive archive = OpenZip(bytes);
        return IsWorkbook(archive);
    }

    public Stream Open()
    {
        if (Entry is null)
        {
            return Unpacked();
        }

        if (!_isTar)
        {
            ZipArchive archive = OpenZip(OpenFile(_path, _options));
            return new Archived(archive.GetEntry(Entry)!.Open(), archive, _path);
        }

        var tar = new TarReader(Unpacked());
        return new Archived(FilesOf(tar).First(entry => entry.Name == Entry).DataStream ?? Stream.Null, tar, _path);
    }

    /// <summary>Opens the bytes as a seekable stream. Compressed contents are unpacked into memory.</summary>
    public Stream OpenForJumps()
    {
        Stream bytes = Open();
        if (bytes.CanSeek)
        {
            return bytes;
        }

        using (bytes)
        {
            var unpacked = new MemoryStream();
            bytes.CopyTo(unpacked);
            unpacked.Position = 0;
            return unpacked;
        }
    }

    private static bool IsWorkbook(ZipArchive archive) => archive.GetEntry(WorkbookPart) is not null;

    private static IEnumerable<TarEntry> FilesOf(TarReader tar)
    {
        while (tar.GetNextEntry() is { } entry)
        {
            if (entry.EntryType is TarEntryType.RegularFile or TarEntryType.V7RegularFile)
            {
                yield return entry;
            }
        }
    }

    private Stream Unpacked() => CheckedGzip.Open(OpenFile(_path, _options), _path);

    private ZipArchive OpenZip(Stream bytes)
    {
        var archive = new ZipArchive(bytes, ZipArchiveMode.Read);
        foreach (ZipArchiveEntry entry in archive.Entries)
        {
            ExpansionLimit.Require(_path, entry.CompressedLength, entry.Length);
        }

        return archive;
    }

    private string FindInTar()
    {
        using var tar = new TarReader(Unpacked());
        try
        {
            return FindTable("tar", FilesOf(tar).Select(entry => entry.Name));
        }
        catch (Exception error) when (error is EndOfStreamException or FormatException or OverflowException or NotSupportedException)
        {
            throw new MalformedInputException(_path, "the tar archive is truncated or damaged. Copy or export it again.");
        }
    }

    private string FindInZip(ZipArchive archive)
    {
        if (archive.GetEntry(OpenDocumentPart) is not null)
        {
            throw new MalformedInputException(_path,
                "the file is an OpenDocument file, as written by LibreOffice. Save the table as CSV or as an Excel workbook "
                + "(.xlsx).");
        }

        string table = FindTable("ZIP", archive.Entries.Select(entry => entry.FullName));
        return !archive.GetEntry(table)!.IsEncrypted ? table
            : throw new MalformedInputException(_path,
                "the file is a password-protected ZIP archive. Unpack it, and specify the table inside.");
    }

    private string FindTable(string format, IEnumerable<string> entries)
    {
        // Skip the metadata files and folders that macOS adds.
        static string NameOf(string entry) => entry[(entry.LastIndexOfAny(['/', '\\']) + 1)..];
        string[] files = [.. entries.Where(entry => NameOf(entry) is [not '.', ..] && !entry.StartsWith("__MACOSX/", StringComparison.Ordinal))];
        string[] tables = files.Length == 1 ? files : [.. files.Where(entry => Tables.Contains(Path.GetExtension(entry), StringComparer.OrdinalIgnoreCase)
            && !Array.Exists(Remarks, remark => NameOf(entry).StartsWith(remark, StringComparison.OrdinalIgnoreCase)))];
        return tables switch
        {
            [var only] => only,
            [] => throw new MalformedInputException(_path,
                $"the file is a {format} archive without a "
                + $"table{(files.Length == 0 ? "" : $"; it contains {Quote.List(files)}")}."),
            _ => throw new MalformedInputException(_path,
                $"the file is a {format} archive with several tables: {Quote.List(tables)}. Unpack it, and specify one of them."),
        };
    }

    private sealed class Archived(Stream contents, IDisposable archive, string source) : ForwardStream(contents, archive)
    {
        public override int Read(Span<byte> buffer)
        {
            try
            {
                return contents.Read(buffer);
            }
            catch (InvalidDataException)
            {
                throw new MalformedInputException(source, "the archive is damaged. Copy or export it again.");
            }
        }
    }
}
