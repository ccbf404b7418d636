namespace FedActors.Core.Files;

/// <summary>Derives file and directory names from user-chosen names, such as run names.</summary>
internal static class FileNames
{
    public const int LengthMax = 255;

    private const int DigestDigits = 8, StemMax = 80;

    private static readonly string[] Devices =
        ["con", "prn", "aux", "nul", "conin$", "conout$", .. "123456789\u00b9\u00b2\u00b3".SelectMany(digit => (string[])[$"com{digit}", $"lpt{digit}"])];

    /// <summary>
    /// Whether the name is a Windows device name (with any extension), or ends in a dot or space that Windows would strip.
    /// </summary>
    public static bool IsReservedByWindows(string fileName) =>
        Devices.Contains(fileName.Split('.')[0].TrimEnd(' '), StringComparer.OrdinalIgnoreCase) || fileName.EndsWith('.') || fileName.EndsWith(' ');

    /// <summary>
    /// Returns a unique file name for the given name: the name's letters, digits, hyphens and underscores, followed by a prefix
    /// of the name's digest.
    /// </summary>
    public static string Distinct(string name)
    {
        string stem = string.Concat(name.Take(StemMax).Select(c => char.IsAsciiLetterOrDigit(c) || c is '-' ? c : '_'));
        return $"{stem}-{Sha256Digest.Of(Encoding.UTF8.GetBytes(name)).ToString()[..DigestDigits]}";
    }

    /// <summary>
    /// Whether the path resolves to an existing file whose name differs only in case, such as Trial and trial on a
    /// case-insensitive file system.
    /// </summary>
    public static bool IsTakenInOtherCase(string path) =>
        Path.Exists(path) && !Directory.EnumerateFileSystemEntries(Path.GetDirectoryName(Path.GetFullPath(path))!)
            .Any(entry => Path.GetFileName(entry.AsSpan()).SequenceEqual(Path.GetFileName(path.AsSpan())));
}
