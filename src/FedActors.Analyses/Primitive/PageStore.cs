namespace FedActors.Analyses.Primitive;

/// <summary>
/// A content-addressed store of immutable byte arrays (pages) at the seed node. A computation stores large, growing data here
/// and keeps only the keys in its state, so that the data is not serialised again in every round. Checkpoints include all
/// pages. Thread-safe.
/// </summary>
internal sealed class PageStore
{
    private readonly Dictionary<string, byte[]> _pages = new(StringComparer.Ordinal);
    private long _bytes;

    /// <summary>The total size of all stored pages, in bytes.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    public static string KeyOf(ReadOnlySpan<byte> page) => Sha256Digest.Of(page).ToString();

    /// <summary>Stores a page and returns its key.</summary>
    public string Put(byte[] page)
    {
        string key = KeyOf(page);
        lock (_pages)
        {
            Interlocked.Add(ref _bytes, _pages.TryAdd(key, page) ? page.Length : 0);
        }

        return key;
    }

    /// <exception cref="AnalysisException">The page is missing.</exception>
    public byte[] Get(string key)
    {
        lock (_pages)
        {
            return _pages.GetValueOrDefault(key)
                ?? throw new AnalysisException($"the seed node is missing the requested data (digest {key}). Start the run "
                    + "again.");
        }
    }

    /// <summary>Adds an item to a linked list of pages and returns the key of the new head.</summary>
    /// <param name="head">The key of the current head of the list, or null for an empty list.</param>
    public string Append(string? head, ReadOnlySpan<byte> item) =>
        Put([.. head is null ? new byte[SHA256.HashSizeInBytes] : Convert.FromHexString(head), .. item]);

    /// <summary>Returns the items of a list that <see cref="Append"/> built, newest first.</summary>
    public IEnumerable<byte[]> NewestFirst(string? head)
    {
        while (head is not null)
        {
            byte[] page = Get(head), link = page[..SHA256.HashSizeInBytes];
            yield return page[link.Length..];
            head = link.AsSpan().ContainsAnyExcept((byte)0) ? Convert.ToHexStringLower(link) : null;
        }
    }

    /// <summary>Returns the head of the list that has only the oldest items of another.</summary>
    public string? Truncate(string? head, int count) =>
        NewestFirst(head).Reverse().Take(count).Aggregate((string?)null, (list, item) => Append(list, item));

    /// <summary>Returns all pages in the order of their keys.</summary>
    public byte[][] All()
    {
        lock (_pages)
        {
            return [.. _pages.OrderBy(page => page.Key, StringComparer.Ordinal).Select(page => page.Value)];
        }
    }
}
