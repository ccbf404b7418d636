namespace Shared;

/// <summary>Reads and sets file permissions in chmod's octal notation.</summary>
internal static class Modes
{
    /// <summary>Returns a file's mode, or 600 on Windows, which has no modes.</summary>
    public static string Of(string path) => OperatingSystem.IsWindows() ? "600" : Convert.ToString((int)File.GetUnixFileMode(path), 8);

    /// <summary>Sets the mode.</summary>
    public static void Set(string path, string mode)
    {
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, (UnixFileMode)Convert.ToInt32(mode, 8));
        }
    }
}
