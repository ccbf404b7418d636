using FedActors.Core.Files;

namespace FedActors.Cli.Tests.Faults;

/// <summary>Numbers a command's steps on the disk, prints each to standard error, and fails one of them.</summary>
/// <param name="failing">The number of the step that fails, counted from 1; 0 for none.</param>
internal sealed class FailingDisk(int failing) : IDisk
{
    /// <summary>Precedes the number and the command in the arguments of a <see cref="CliWorker"/>.</summary>
    public const string Argument = "--failing-disk-step";

    public const string Prefix = "disk step: ";

    private const int NoSpace = 28, InputOutput = 5;

    private int _steps;

    public Stream Create(string path, UnixFileMode? mode)
    {
        Step("create");
        return new CountedFile(this, path, FileMode.Create);
    }

    public Stream Continue(string path)
    {
        Step("create");
        return new CountedFile(this, path, FileMode.Append);
    }

    public void Flush(Stream file) => Step("flush");

    public void Rename(string source, string target)
    {
        Step("rename");
        LocalDisk.Instance.Rename(source, target);
    }

    public void FlushDirectory(string directory) => Step("flush-folder");

    private void Step(string name)
    {
        Console.Error.WriteLine($"{Prefix}{name}");
        if (++_steps == failing)
        {
            throw new IOException("The test's disk has failed.", _steps % 2 == 0 ? NoSpace : InputOutput);
        }
    }

    /// <summary>A write that fails has stored half of its bytes.</summary>
    private sealed class CountedFile(FailingDisk disk, string path, FileMode mode)
        : FileStream(path, mode, FileAccess.Write, FileShare.None, bufferSize: 0)
    {
        public override void Write(byte[] buffer, int offset, int count)
        {
            base.Write(buffer, offset, count / 2);
            disk.Step("write");
            base.Write(buffer, offset + (count / 2), count - (count / 2));
        }
    }
}
