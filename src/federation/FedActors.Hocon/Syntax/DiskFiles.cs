namespace FedActors.Hocon.Syntax;

/// <summary>Reads configuration files from this machine's disk.</summary>
internal static class DiskFiles
{
    /// <summary>Returns a file's content, or null if there is no such file.</summary>
    public static byte[]? Read(string fullPath)
    {
        try
        {
            if (Directory.Exists(fullPath))
                return null;
            using var file = File.OpenRead(fullPath);
            // Read just past the limit, to detect an oversized file even if its length is not known in advance.
            using var content = new MemoryStream();
            var buffer = new byte[64 * 1024];
            for (int n; content.Length <= SourceFiles.FileBytesMax && (n = file.Read(buffer)) > 0;)
                content.Write(buffer, 0, n);
            return content.ToArray();
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
