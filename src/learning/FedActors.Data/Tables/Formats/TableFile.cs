namespace FedActors.Data.Tables.Formats;

/// <summary>
/// Opens a table as rows of cells. It supports text, Excel workbooks and Parquet, each optionally archived or
/// compressed with gzip, and folders of Parquet parts. The format is detected from the first bytes, not the file name.
/// </summary>
internal sealed class TableFile
{
    private readonly string _path;
    private readonly TableBytes? _bytes;
    private readonly ExcelSheets? _sheets;
    private readonly TextEncoding? _text;
    private DecoderFallback _onInvalidBytes = DecoderFallback.ExceptionFallback;
    private Func<CellRows, CellRows> _extend = rows => rows;

    private TableFile(string path, TableOptions options)
    {
        _path = path;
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
                _text = Guard(() => new TextEncoding(_bytes.Open, path, "data.csv.encoding", options.Encoding));
                break;
        }
    }

    public TableFileKind Kind { get; }

    /// <summary>The parts and columns of a Parquet table; null for other formats.</summary>
    public ParquetTable? Parquet { get; }

    /// <summary>The files in a Parquet folder that are neither part files nor marker files such as _SUCCESS.</summary>
    public IReadOnlyList<string> SkippedFiles { get; } = [];

    /// <summary>The name of the table within the archive; null if the file is not an archive.</summary>
    public string? Entry => _bytes?.Entry;

    /// <summary>The worksheet that was selected automatically, if it is not the first; otherwise null.</summary>
    public string? Sheet => _sheets?.Found;

    public static TableFile Open(string path, TableOptions options) => new(path, options);

    /// <summary>Runs a function that reads the whole file, and names the line of any bytes that the encoding lacks.</summary>
    public T ReadWhole<T>(Func<T> read)
    {
        try
        {
            T found = read();

            // A later read meets invalid bytes only if the file has changed, which its caller reports.
            _onInvalidBytes = DecoderFallback.ReplacementFallback;
            return found;
        }
        catch (DecoderFallbackException) when (_text is not null)
        {
            throw _text.DescribeInvalidBytes();
        }
    }

    /// <param name="delimiter">The field delimiter; null if it is not known yet.</param>
    public TextReader OpenText(char? delimiter = null) => new BoundedText(_text!.Open(_onInvalidBytes), _path, delimiter);

    /// <param name="delimiter">The field delimiter of a text file. A space character matches any run of spaces.</param>
    public CellRows OpenRows(char delimiter) => _extend(Guard<CellRows>(() => Kind switch
    {
        TableFileKind.Excel => _sheets!.OpenRows(),
        TableFileKind.Parquet => new ParquetRows(Parquet!) { Source = _path },
        _ => delimiter == ' ' ? new SpacedRows(OpenText(delimiter)) { Source = _path } : new DelimitedRows(OpenText(delimiter), delimiter) { Source = _path },
    }));

    /// <summary>Returns a view of the file whose rows pass through a function.</summary>
    public TableFile Extended(Func<CellRows, CellRows> extend)
    {
        var view = (TableFile)MemberwiseClone();
        view._extend = rows => extend(_extend(rows));
        return view;
    }

    private TableFileKind FindKind()
    {
        using Stream bytes = _bytes!.Open();
        Span<byte> start = stackalloc byte[ForeignFile.Length];
        int length = bytes.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        return start[..length] switch
        {
            [] => throw new MalformedInputException(_path, "the file is empty; expected a header line followed by rows."),
            [(byte)'P', (byte)'A', (byte)'R', (byte)'1', ..] => TableFileKind.Parquet,
            [0xD0, 0xCF, 0x11, 0xE0, ..] => TableFileKind.Excel,
            [(byte)'P', (byte)'K', 3, 4, ..] => _bytes.IsWorkbook() ? TableFileKind.Excel
                : throw new MalformedInputException(_path,
                    "the file is a ZIP archive inside another archive. Unpack it, and specify the table inside."),
            [0x1F, 0x8B, ..] => throw new MalformedInputException(_path,
                "the file contains another gzip file. Unpack it, and specify the table inside."),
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
        catch (Exception error) when (IsDamage(error))
        {
            throw new MalformedInputException(_path, $"the file is damaged: {error.Message}");
        }
    }

    // FedActors.Prediction comes without the reader of workbooks, so only a failure may load it.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static bool IsDamage(Exception error) =>
        error is InvalidDataException or ExcelDataReader.Exceptions.ExcelReaderException or System.Xml.XmlException;
}
