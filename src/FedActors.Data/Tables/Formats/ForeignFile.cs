namespace FedActors.Data.Tables.Formats;

/// <summary>Knows files of other programs by how they begin, so that people hear what to save instead.</summary>
internal static class ForeignFile
{
    /// <summary>How many bytes are looked at.</summary>
    public const int Length = 1024;

    private const int ZerosMin = 32;

    private static readonly (string Mark, string Kind)[] Known =
    [
        ("$FL", "a file of SPSS"), ("<stata_dta>", "a file of Stata"), ("q\u0002\u0001", "a file of Stata"), ("r\u0002\u0001", "a file of Stata"), ("s\u0002\u0001", "a file of Stata"),
        ("RDX", "a file of R"), ("X\0\0\0", "a file of R"), ("ARROW1", "a Feather file"), ("\u0089HDF", "an HDF5 file"),
        ("\u0080\u0004\u0095", "a pickle of Python"), ("\u0080\u0005\u0095", "a pickle of Python"), ("\u0093NUMPY", "an array of NumPy"),
        ("BZh", "a bzip2 file"), ("\u00FD7zXZ", "an xz file"), ("(\u00B5/\u00FD", "a Zstandard file"), ("7z\u00BC\u00AF", "a 7-Zip archive"), ("Rar!", "a RAR archive"),
        ("SQLiteformat3", "an SQLite database"), ("%PDF", "a PDF"), ("{\"", "JSON"), ("[{", "JSON"), ("[[", "JSON"), ("@relation", "an ARFF file"),
        ("<html", "a web page"), ("<!doctype", "a web page"), ("<table", "a web page"), ("<?xml", "XML"),
    ];

    /// <summary>What the file is; null for a text that may be a table.</summary>
    /// <param name="start">Its first bytes.</param>
    public static string? KindOf(ReadOnlySpan<byte> start)
    {
        // SAS begins with twelve zeros, then with a number of its own.
        if (start.Length > 16 && !start[..12].ContainsAnyExcept((byte)0) && start[12..] is [0xC2, 0xEA, 0x81, 0x60, ..])
        {
            return "a file of SAS";
        }

        string text = string.Concat(Encoding.Latin1.GetString(start.StartsWith(Encoding.UTF8.Preamble) ? start[3..] : start).Where(letter => !char.IsWhiteSpace(letter)));

        // Comments may stand first.
        return text.StartsWith('%') && text.Contains("@relation", StringComparison.OrdinalIgnoreCase) ? "an ARFF file"
            : Array.Find(Known, known => text.StartsWith(known.Mark, StringComparison.OrdinalIgnoreCase)).Kind ?? (IsBinary(start) ? "binary data" : null);
    }

    /// <summary>Zero bytes may pad the end of a text, but they never precede it.</summary>
    private static bool IsBinary(ReadOnlySpan<byte> start) =>
        start.IndexOf(new byte[ZerosMin]) is >= 0 and var zeros && (zeros == 0 || start[zeros..].ContainsAnyExcept((byte)0));
}
