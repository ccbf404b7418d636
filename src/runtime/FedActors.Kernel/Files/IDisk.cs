namespace FedActors.Core.Files;

/// <summary>The operating system calls that durable files need. Tests replace them to inject failures.</summary>
internal interface IDisk
{
    /// <summary>Creates or replaces a file. The returned stream is unbuffered.</summary>
    /// <param name="mode">The file permissions, applied at creation; null uses the process's defaults.</param>
    Stream Create(string path, UnixFileMode? mode);

    /// <summary>Opens a file at its end, or creates it. The returned stream is unbuffered.</summary>
    Stream Continue(string path);

    /// <summary>Renames a file over another.</summary>
    void Rename(string source, string target);

    /// <summary>Blocks until a file that was opened here has been written to disk.</summary>
    /// <exception cref="IOException">
    /// The flush failed. Discard the file, because its content is unknown and a second flush would not report the error.
    /// </exception>
    void Flush(Stream file);

    /// <summary>Blocks until the directory's entries are on disk.</summary>
    void FlushDirectory(string directory);
}
