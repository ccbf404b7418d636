using Microsoft.Win32.SafeHandles;

namespace FedActors.Network.Identity;

/// <summary>
/// What a few small files say that others replace while we run. They are looked at again at most each second; what cannot be used changes nothing, and is told. Safe for many threads.
/// </summary>
internal sealed class WatchedFiles<T>
    where T : class
{
    // A list of 10,000 revoked certificates has about 400 KB.
    private const int BytesMax = 4 << 20;

    // Two writes within one tick of the file system's clock look alike: a change as young as this is read once more.
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1), Settled = TimeSpan.FromSeconds(2);

    private readonly Lock _looking = new();
    private readonly string _directory;
    private readonly TimeProvider _time;
    private readonly Func<string?[], T?, T> _take;
    private readonly IReadOnlyList<(string Name, bool IsRequired)> _names;
    private (bool IsThere, long Length, DateTime Written)[]? _seen;
    private long _lookedAt;
    private volatile T _current;
    private volatile string? _problem;

    /// <param name="take">
    /// Makes what is in force of the files' texts, null for an optional one that is not there, and of what was in force before, null at the start. Throws where that must stay.
    /// </param>
    /// <exception cref="MalformedInputException">They cannot be used.</exception>
    public WatchedFiles(string directory, TimeProvider time, Func<string?[], T?, T> take, params IReadOnlyList<(string Name, bool IsRequired)> names)
    {
        (_directory, _time, _take, _names, _lookedAt) = (directory, time, take, names, time.GetTimestamp());
        _current = Read(null);
    }

    public T Current
    {
        get
        {
            if (_time.GetElapsedTime(Interlocked.Read(ref _lookedAt)) >= LookInterval && _looking.TryEnter())
            {
                try
                {
                    LookAgain();
                }
                finally
                {
                    _looking.Exit();
                }
            }

            return _current;
        }
    }

    /// <summary>Why the files as they now lie there are not in force; null where they are.</summary>
    public string? Problem => _problem;

    public void LookNow()
    {
        lock (_looking)
        {
            LookAgain();
        }
    }

    private void LookAgain()
    {
        Interlocked.Exchange(ref _lookedAt, _time.GetTimestamp());
        try
        {
            _current = Read(_current);
            _problem = null;
        }
        catch (MalformedInputException error)
        {
            // A file half written, or half of a renewal, is whole a moment later.
            _problem = error.Message;
        }
        catch (Exception error)
        {
            // Nobody had expected it of these files, and it must not refuse every request.
            _problem = $"{Path.Combine(_directory, _names[0].Name)} could not be read again ({error.GetType().Name}: {error.Message}); what was in force stays so.";
        }
    }

    private T Read(T? present)
    {
        (bool IsThere, long Length, DateTime Written)[] stamps = [.. _names.Select(file => Stamp(file.Name))];
        if (present is not null && _seen is not null && stamps.AsSpan().SequenceEqual(_seen))
        {
            return present;
        }

        T next = _take([.. _names.Select(file => Read(file.Name, file.IsRequired))], present);
        // The file system's clock is the machine's, whatever time the rest of the process is told.
        DateTime now = DateTime.UtcNow;
        _seen = Array.TrueForAll(stamps, stamp => now - stamp.Written > Settled) ? stamps : null;
        return next;
    }

    private (bool IsThere, long Length, DateTime Written) Stamp(string name)
    {
        string path = Path.Combine(_directory, name);
        if (!File.Exists(path))
        {
            return default;
        }

        try
        {
            // Asked by its name, a link tells of itself and never changes; a secret that Kubernetes mounts consists of links.
            using SafeFileHandle file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            return (true, RandomAccess.GetLength(file), File.GetLastWriteTimeUtc(file));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Reading it says why.
            return (true, -1, default);
        }
    }

    private string? Read(string name, bool isRequired)
    {
        string path = Path.Combine(_directory, name);
        try
        {
            using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            if (stream.Length > BytesMax)
            {
                throw new MalformedInputException(path, $"it has {stream.Length} bytes; no such file of ours has more than {BytesMax}.");
            }

            using var reader = new StreamReader(stream);
            return reader.ReadToEnd();
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return !isRequired ? null : throw new MalformedInputException(path, Directory.Exists(_directory)
                ? "it is not there; a kit of `fedactors provision issue` has it. Copy the whole kit again."
                : $"there is no directory {_directory}; name the directory of a kit made with `fedactors provision issue`.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(path, $"it cannot be read: {error.Message}");
        }
    }
}
