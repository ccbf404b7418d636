using System.Diagnostics;
using System.Globalization;

namespace FedActors.Storage.Tests;

/// <summary>
/// A private file system with a limited number of files, which can be made read-only. Mounting needs root, so the test is
/// skipped for other users.
/// </summary>
internal sealed class SmallDisk : IDisposable
{
    private readonly string _point = Directory.CreateTempSubdirectory("fedactors-disk-").FullName;

    /// <param name="files">The maximum number of files and directories.</param>
    public SmallDisk(int files)
    {
        if (Run("mount", "-t", "tmpfs", "-o", Limit(files), "fedactors-test", _point) is { } flaw)
        {
            Directory.Delete(_point);
            Assert.Skip($"No file system can be mounted here: {flaw}");
        }
    }

    /// <summary>A directory on the file system.</summary>
    public string Store => Path.Combine(_point, "store");

    /// <summary>Fills all free space with one file and returns its path.</summary>
    public string Fill()
    {
        string path = Path.Combine(_point, "filler");
        using var file = new FileStream(path, FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0);
        var block = new byte[4096];
        try
        {
            while (true)
            {
                file.Write(block);
            }
        }
        catch (IOException)
        {
            return path;
        }
    }

    /// <summary>Changes the maximum number of files.</summary>
    public void MakeRoom(int files) => Remount(Limit(files));

    /// <summary>Remounts the file system as read-only or writable. No file may be open for writing.</summary>
    public void SetReadOnly(bool isReadOnly) => Remount(isReadOnly ? "ro" : "rw");

    /// <inheritdoc/>
    public void Dispose()
    {
        Run("umount", "--lazy", _point);
        Directory.Delete(_point);
    }

    // The root directory uses one inode.
    private static string Limit(int files) => string.Create(CultureInfo.InvariantCulture, $"size=64m,nr_inodes={files + 1}");

    private void Remount(string options) => Assert.Null(Run("mount", "-o", $"remount,{options}", _point));

    /// <summary>Runs a command and returns its error output, or null if it succeeded.</summary>
    private static string? Run(string command, params string[] arguments)
    {
        try
        {
            using Process process = Process.Start(new ProcessStartInfo(command, arguments) { RedirectStandardError = true })!;
            string errors = process.StandardError.ReadToEnd();
            process.WaitForExit();
            return process.ExitCode == 0 ? null : errors.Trim();
        }
        catch (System.ComponentModel.Win32Exception error)
        {
            return error.Message;
        }
    }
}
