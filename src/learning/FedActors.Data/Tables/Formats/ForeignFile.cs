namespace FedActors.Data.Tables.Formats;

/// <summary>Recognises unsupported file formats by their first bytes, so that the error can name the format.</summary>
internal static class ForeignFile
{
    /// <summary>The number of bytes at the start of a file that are inspected to detect its format.</summary>
    public const int Length = 1024;

    private const int ZerosMin = 32;

    private static readonly (string Mark, string Kind)[] Known =
    [
        ("$FL", "an SPSS file"), ("<stata_dta>", "a Stata file"), ("q\u0002\u0001", "a Stata file"), ("r\u0002\u0001",
            "a Stata file"), ("s\u0002\u0001",
            "a Stata file"),
        ("RDX", "an R data file"), ("X\0\0\0", "an R data file"), ("ARROW1", "a Feather file"), ("\u0089HDF", "an HDF5 file"),
        ("\u0080\u0004\u0095", "a Python pickle"), ("\u0080\u0005\u0095", "a Python pickle"), ("\u0093NUMPY",
            "a NumPy array"),
        ("BZh", "a bzip2 file"), ("\u00FD7zXZ", "an xz file"), ("(\u00B5/\u00FD", "a Zstandard file"), ("7z\u00BC\u00AF", "a 7-Zip archive"), ("Rar!", "a RAR archive"),
        ("SQLiteformat3", "an SQLite database"), ("%PDF", "a PDF"), ("{\"", "JSON"), ("[{", "JSON"), ("[[", "JSON"), ("@relation", "an ARFF file"),
        ("<html", "a web page"), ("<!doctype", "a web page"), ("<table", "a web page"), ("<?xml", "XML"),
    ];

    /// <summary>Returns the name of the file's format, or null if it is text that may be a table.</summary>
    /// <param name="start">The file's first bytes.</param>
    public static string? KindOf(ReadOnlySpan<byte> start)
    {
        // A SAS file starts with twelve zero bytes, followed by its magic number.
        if (start.Length > 16 && !start[..12].ContainsAnyExcept((byte)0) && start[12..] is [0xC2, 0xEA, 0x81, 0x60, ..])
        {
            return "a SAS file";
        }

        string text = string.Concat(Encoding.Latin1.GetString(start.StartsWith(Encoding.UTF8.Preamble) ? start[3..] : start).Where(letter => !char.IsWhiteSpace(letter)));

        // An ARFF file may start with comments.
        return text.StartsWith('%') && text.Contains("@relation", StringComparison.OrdinalIgnoreCase) ? "an ARFF file"
            : Array.Find(Known, known => text.StartsWith(known.Mark, StringComparison.OrdinalIgnoreCase)).Kind ?? (IsBinary(start) ? "binary data" : null);
    }

    /// <summary>
    /// Whether the bytes are binary data. A text file may be padded with zero bytes at the end, but a zero byte that is
    /// followed by text indicates binary data.
    /// </summary>
    private static bool IsBinary(ReadOnlySpan<byte> start) =>
        start.IndexOf(new byte[ZerosMin]) is >= 0 and var zeros && (zeros == 0 || start[zeros..].ContainsAnyExcept((byte)0));
}
