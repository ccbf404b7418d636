namespace FedActors.Network.Identity;

/// <summary>A file lock that prevents two commands from modifying one certificate authority concurrently.</summary>
internal sealed class AuthorityLock : IDisposable
{
    public const string FileName = "ca.lock";

    // A command takes well under a second, including key derivation from the passphrase.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private readonly FileStream _file;

    private AuthorityLock(FileStream file) => _file = file;

    /// <summary>Waits for the lock.</summary>
    /// <exception cref="MalformedInputException">
    /// Another command holds the lock for too long, or the directory is not writable.
    /// </exception>
    public static AuthorityLock Take(string directory)
    {
        string path = Path.Combine(directory, FileName);
        try
        {
            return new AuthorityLock(LockFile.Take(path, FileAccess.ReadWrite, Patience));
        }
        catch (DirectoryNotFoundException)
        {
            throw new MalformedInputException(directory, "this directory contains no certificate authority. Create one "
                + "with `fedactors provision init`, or specify the directory of an existing one with --ca.");
        }
        catch (IOException error)
        {
            throw new MalformedInputException(path, "another `fedactors provision` command has held the lock for more than "
                + $"{Patience.TotalSeconds} s ({error.Message}). Try again when it has finished.");
        }
        catch (UnauthorizedAccessException)
        {
            throw new MalformedInputException(path, "the file cannot be written. Only the user who owns the certificate "
                + "authority can use it.");
        }
    }

    public void Dispose() => _file.Dispose();
}
