namespace FedActors.Data.Streams;

/// <summary>One version of a file in a <see cref="TableCache"/>, and the values computed from it. Thread-safe.</summary>
/// <param name="bytes">The memory that the contents take.</param>
/// <param name="grown">Called after a value has been added.</param>
internal sealed class CachedFile(SnapshotFile contents, long bytes, Action grown)
{
    private const int BufferBytes = 1 << 16, EntryBytes = 1 << 10;

    private readonly ConcurrentDictionary<object, object> _values = new();
    private long _bytes = bytes, _reads;

    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>How often the contents have been opened for parsing.</summary>
    public long Reads => Interlocked.Read(ref _reads);

    public Stream OpenRead()
    {
        Interlocked.Increment(ref _reads);
        return contents.OpenRead();
    }

    public bool HasContentsOf(Stream file)
    {
        using Stream kept = contents.OpenRead();
        (byte[] present, byte[] known) = (new byte[BufferBytes], new byte[BufferBytes]);
        for (int count; (count = file.Read(present)) > 0;)
        {
            int found = kept.ReadAtLeast(known.AsSpan(0, count), count, throwOnEndOfStream: false);
            if (!present.AsSpan(0, count).SequenceEqual(known.AsSpan(0, found)))
            {
                return false;
            }
        }

        return kept.ReadByte() < 0;
    }

    public T? Find<T>(object key)
        where T : class => (T?)_values.GetValueOrDefault((typeof(T), key));

    /// <summary>Finds or computes the value for a key. Runs share the value and must not change it.</summary>
    /// <param name="key">Everything but the file's contents on which the value depends.</param>
    public T Get<T>(object key, Func<T> create, Func<T, long> bytesOf)
        where T : class
    {
        if (Find<T>(key) is null && create() is var value && _values.TryAdd((typeof(T), key), value))
        {
            Interlocked.Add(ref _bytes, EntryBytes + bytesOf(value));
            grown();
        }

        return Find<T>(key)!;
    }

    /// <summary>Returns a key that is equal for equal lists.</summary>
    public static string KeyOf(IEnumerable<string> texts) => string.Concat(texts.Select(text => $"{text.Length}:{text}"));
}
