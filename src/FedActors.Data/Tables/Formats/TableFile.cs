namespace FedActors.Data.Tables.Formats;

/// <summary>
/// Opens a file as rows of cells: text in any encoding, Excel workbooks, Parquet; alone, in an archive or compressed with gzip; or a
/// folder of Parquet parts. Its first bytes say what it is, not its name.
/// </summary>
internal sealed class TableFile
{
    private readonly string _path;
    private readonly TableOptions _options;
    private readonly TableBytes? _bytes;
    private readonly ExcelSheets? _sheets;
    private Encoding? _encoding;

    private TableFile(string path, TableOptions options)
    {
        _path = path;
        _options = options;
        if (Directory.Exists(path))
        {
            (IReadOnlyList<ParquetPart> parts, SkippedFiles) = Guard(() => ParquetFolder.List(path, options));
            (Kind, Parquet) = (TableFileKind.Parquet, new ParquetTable(path, parts));
            return;
        }

        _bytes = Guard(() => new TableBytes(path, options));
        Kind = Guard(FindKind);
        switch (Kind)
        {
            case TableFileKind.Parquet:
                Parquet = new ParquetTable(path, [new ParquetPart("", _bytes.OpenForJumps, new Dictionary<string, string>())]);
                break;
            case TableFileKind.Excel:
                _sheets = new ExcelSheets(path, _bytes, options);
                break;
            default:
                _encoding = Guard(() => TextEncoding.Find(_bytes.Open, path, options.Encoding));
                break;
        }
    }

    public TableFileKind Kind { get; }

    /// <summary>The parts and columns of a Parquet table; null for other formats.</summary>
    public ParquetTable? Parquet { get; }

    /// <summary>The files in a folder of Parquet parts that are neither parts nor markers.</summary>
    public IReadOnlyList<string> SkippedFiles { get; } = [];

    /// <summary>The name of the table in the archive that the file is; null for others.</summary>
    public string? Entry => _bytes?.Entry;

    /// <summary>The sheet of a workbook that has the table, where it is another than the first and nobody has named it.</summary>
    public string? Sheet => _sheets?.Found;

    /// <summary>The encoding of a text that is no UTF-8 and does not say itself what it is; null for others.</summary>
    public string? AssumedEncoding => _options.Encoding is null && _encoding is { CodePage: 1252 } ? "Windows-1252" : null;

    /// <summary>Whether some bytes of a text are no UTF-8 and nearly all are.</summary>
    public bool IsDamaged { get; private set; }

    public static TableFile Open(string path, TableOptions options) => new(path, options);

    /// <summary>Reads the file whole; once more where a text proves to be no UTF-8, which only its last byte may tell.</summary>
    public T ReadWhole<T>(Func<T> read)
    {
        try
        {
            T found = read();

            // Who reads it again has no third try.
            _encoding = _encoding is UTF8Encoding ? new UTF8Encoding(false) : _encoding;
            return found;
        }
        catch (DecoderFallbackException)
        {
            using (Stream text = _bytes!.Open())
            {
                _encoding = TextEncoding.Fallback(text, _path);
            }

            IsDamaged = _encoding is UTF8Encoding;
            return read();
        }
    }

    /// <param name="delimiter">The character between fields; null if it is not known yet.</param>
    public TextReader OpenText(char? delimiter = null) =>
        new BoundedText(new StreamReader(_bytes!.Open(), _encoding!, detectEncodingFromByteOrderMarks: true, bufferSize: 1 << 16), _path, delimiter);

    /// <param name="delimiter">What is between the fields of a text; a space for one or more.</param>
    public CellRows OpenRows(char delimiter) => Guard<CellRows>(() => Kind switch
    {
        TableFileKind.Excel => _sheets!.OpenRows(),
        TableFileKind.Parquet => new ParquetRows(Parquet!) { Source = _path },
        _ => delimiter == ' ' ? new SpacedRows(OpenText(delimiter)) { Source = _path } : new DelimitedRows(OpenText(delimiter), delimiter) { Source = _path },
    });

    private TableFileKind FindKind()
    {
        using Stream bytes = _bytes!.Open();
        Span<byte> start = stackalloc byte[ForeignFile.Length];
        int length = bytes.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        return start[..length] switch
        {
            [] => throw new MalformedInputException(_path, "the file is empty; a line with the names of the columns and rows below it are expected."),
            [(byte)'P', (byte)'A', (byte)'R', (byte)'1', ..] => TableFileKind.Parquet,
            [0xD0, 0xCF, 0x11, 0xE0, ..] => TableFileKind.Excel,
            [(byte)'P', (byte)'K', 3, 4, ..] => _bytes.IsWorkbook() ? TableFileKind.Excel
                : throw new MalformedInputException(_path, "the file is a ZIP archive in another one. Unpack it, and name the table in it."),
            [0x1F, 0x8B, ..] => throw new MalformedInputException(_path, "the file holds another gzip file. Unpack it, and name the table in it."),
            var text => ForeignFile.KindOf(text) is { } foreign ? throw new MalformedInputException(_path, $"this is {foreign}. Save the table as CSV, as an Excel workbook (.xlsx) or as Parquet.") : TableFileKind.Text,
        };
    }

    private T Guard<T>(Func<T> open)
    {
        try
        {
            return open();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(_path, $"the file cannot be read: {error.Message}");
        }
        catch (Exception error) when (error is InvalidDataException or ExcelDataReader.Exceptions.ExcelReaderException or System.Xml.XmlException)
        {
            throw new MalformedInputException(_path, $"the file is damaged: {error.Message}");
        }
    }
}
