namespace FedActors.Core.Files;

/// <summary>Names of files and folders that are made of names which people choose, such as a run's.</summary>
internal static class FileNames
{
    public const int LengthMax = 255;

    private const int DigestDigits = 8, StemMax = 80;

    private static readonly string[] Devices =
        ["con", "prn", "aux", "nul", "conin$", "conout$", .. "123456789\u00b9\u00b2\u00b3".SelectMany(digit => (string[])[$"com{digit}", $"lpt{digit}"])];

    /// <summary>Whether Windows has a device of that name, whatever its ending, or drops the dot or space at its end.</summary>
    public static bool IsReservedByWindows(string fileName) =>
        Devices.Contains(fileName.Split('.')[0].TrimEnd(' '), StringComparer.OrdinalIgnoreCase) || fileName.EndsWith('.') || fileName.EndsWith(' ');

    /// <summary>A file name for this name alone: letters, digits, hyphens and underscores of it, and the beginning of its digest.</summary>
    public static string Distinct(string name)
    {
        string stem = string.Concat(name.Take(StemMax).Select(c => char.IsAsciiLetterOrDigit(c) || c is '-' ? c : '_'));
        return $"{stem}-{Sha256Digest.Of(Encoding.UTF8.GetBytes(name)).ToString()[..DigestDigits]}";
    }

    /// <summary>Whether a file of the same name in other letters, such as Trial for trial, is what the path leads to on a file system that knows no case.</summary>
    public static bool IsTakenInOtherCase(string path) =>
        Path.Exists(path) && !Directory.EnumerateFileSystemEntries(Path.GetDirectoryName(Path.GetFullPath(path))!)
            .Any(entry => Path.GetFileName(entry.AsSpan()).SequenceEqual(Path.GetFileName(path.AsSpan())));
}
