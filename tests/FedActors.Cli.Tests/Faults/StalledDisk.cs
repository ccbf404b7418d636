using FedActors.Core.Files;

namespace FedActors.Cli.Tests.Faults;

/// <summary>Never finishes the flush of a command's second file, and says so on standard error.</summary>
internal sealed class StalledDisk : IDisk
{
    /// <summary>Precedes the command in the arguments of a <see cref="CliWorker"/>.</summary>
    public const string Argument = "--stalled-disk";

    public const string Line = "the disk has stalled";

    private int _flushes;

    public Stream Create(string path, UnixFileMode? mode) => LocalDisk.Instance.Create(path, mode);

    public Stream Continue(string path) => LocalDisk.Instance.Continue(path);

    public void Flush(Stream file)
    {
        if (++_flushes == 2)
        {
            Console.Error.WriteLine(Line);
            Thread.Sleep(Timeout.Infinite);
        }
    }

    public void Rename(string source, string target) => LocalDisk.Instance.Rename(source, target);

    public void FlushDirectory(string directory) => LocalDisk.Instance.FlushDirectory(directory);
}
