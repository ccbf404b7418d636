using Microsoft.Win32.SafeHandles;

namespace FedActors.Network.Identity;

/// <summary>
/// A value loaded from a few small files that can be replaced at run time. The files are checked at most once a second. Invalid
/// files are reported, and the previous value stays in effect. Thread-safe.
/// </summary>
internal sealed class WatchedFiles<T>
    where T : class
{
    // The maximum file size. A list of 10,000 revoked certificates takes about 400 KB.
    private const int BytesMax = 4 << 20;

    // Two writes within the file system's timestamp resolution have the same timestamp, so a file that was modified less than
    // the Settled interval ago is read again at the next check.
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1), Settled = TimeSpan.FromSeconds(2);

    private readonly Lock _looking = new();
    private readonly string _directory;
    private readonly TimeProvider _time;
    private readonly Func<string?[], T?, T> _take;
    private readonly IReadOnlyList<(string Name, bool IsRequired)> _names;
    private readonly Dictionary<string, (string? OnDisk, string Text)> _substitutes = [];
    private (bool IsThere, long Length, DateTime Written)[]? _seen;
    private long _lookedAt;
    private volatile T _current;
    private volatile string? _problem;

    /// <param name="take">
    /// Builds the new value from the files' contents (null for a missing optional file) and the previous value (null on the
    /// first call). If it throws, the previous value is kept.
    /// </param>
    /// <exception cref="MalformedInputException">The files are invalid.</exception>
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

    /// <summary>The reason why the files on disk could not be loaded; null if they are in use.</summary>
    public string? Problem => _problem;

    public void LookNow()
    {
        lock (_looking)
        {
            LookAgain();
        }
    }

    /// <summary>Uses a text instead of a file that cannot be replaced, until the file changes.</summary>
    public void Substitute(string name, string text)
    {
        lock (_looking)
        {
            (_substitutes[name], _seen) = ((Read(name, isRequired: false), text), null);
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
            // A partly written file or a partly installed renewal is usually complete by the next check.
            _problem = error.Message;
        }
        catch (Exception error)
        {
            // An unexpected error in these files must not make every request fail.
            _problem = $"{Path.Combine(_directory, _names[0].Name)} could not be reloaded ({error.GetType().Name}: "
                + $"{error.Message}); the previous content stays in force.";
        }
    }

    private T Read(T? present)
    {
        (bool IsThere, long Length, DateTime Written)[] stamps = [.. _names.Select(file => Stamp(file.Name))];
        if (present is not null && _seen is not null && stamps.AsSpan().SequenceEqual(_seen))
        {
            return present;
        }

        T next = _take([.. _names.Select(file => TextOf(file.Name, file.IsRequired))], present);
        // File timestamps use the system clock, so do not use the injected time provider here.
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
            // Open the file to follow symbolic links, whose own metadata never changes. Kubernetes mounts secrets as links.
            using SafeFileHandle file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            return (true, RandomAccess.GetLength(file), File.GetLastWriteTimeUtc(file));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Ignore the error here, because reading the file will report it.
            return (true, -1, default);
        }
    }

    private string? TextOf(string name, bool isRequired)
    {
        string? text = Read(name, isRequired);
        return _substitutes.TryGetValue(name, out (string? OnDisk, string Text) known) && known.OnDisk == text
            ? known.Text : text;
    }

    private string? Read(string name, bool isRequired)
    {
        string path = Path.Combine(_directory, name);
        try
        {
            using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            if (stream.Length > BytesMax)
            {
                throw new MalformedInputException(path, $"the file is {stream.Length} bytes long; the limit is {BytesMax}.");
            }

            using var reader = new StreamReader(stream);
            return reader.ReadToEnd();
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return !isRequired ? null : throw new MalformedInputException(path, Directory.Exists(_directory)
                ? "the file is missing; every kit from `fedactors provision issue` includes it. Copy the whole kit again. "
                    + KitDirectory.HowToCreate
                : $"the directory {_directory} does not exist; specify the directory of a kit created with `fedactors provision "
                    + "issue`.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(path, $"the file cannot be read: {error.Message}");
        }
    }
}
