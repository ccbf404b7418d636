namespace FedActors.Core.Files;

/// <summary>Lets processes take turns, by opening a file exclusively.</summary>
internal static class LockFile
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>Waits for the lock, which is held until the stream is disposed.</summary>
    /// <param name="access">Reading suffices if several users share the lock.</param>
    /// <exception cref="IOException">The file cannot be created, or another process has held it for too long.</exception>
    public static FileStream Take(string path, FileAccess access, TimeSpan patience)
    {
        for (TimeSpan waited = TimeSpan.Zero; ; waited += Pause)
        {
            try
            {
                return new FileStream(path, FileMode.OpenOrCreate, access, FileShare.None);
            }
            catch (IOException) when (waited < patience && File.Exists(path))
            {
#pragma warning disable RS0030 // The pause waits for another process, which virtual time cannot advance.
                Thread.Sleep(Pause);
#pragma warning restore RS0030
            }
        }
    }
}
