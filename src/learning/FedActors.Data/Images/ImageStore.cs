namespace FedActors.Data.Images;

/// <summary>
/// The images of a folder that is too large for memory. The first ones are cached, and the others are decoded for each use. A
/// cache that evicts would gain nothing, because each epoch reads every image once.
/// </summary>
/// <param name="cacheBytes">The memory for decoded images.</param>
internal sealed class ImageStore(ImageFolder folder, BrokenImages broken, int threadsMax, long cacheBytes)
    : ExampleStore(threadsMax)
{
    // Beyond this many files and this share, the folder itself has changed, and blank images would harm the model.
    private const int LostMax = 20;
    private const double LostShareMax = 0.01;

    private readonly ConcurrentDictionary<string, bool> _lost = new(StringComparer.Ordinal);
    private long _room = cacheBytes;

    private int Tolerated => broken == BrokenImages.Refuse ? 0
        : Math.Max(LostMax, (int)(LostShareMax * (folder.Train.Count + folder.Test.Count)));

    /// <summary>Records an image that has just been decoded. Thread-safe.</summary>
    public StoredExample Add(string path, int label, ReadOnlySpan<float> pixels)
    {
        bool isCached = Interlocked.Add(ref _room, -sizeof(float) * (long)pixels.Length) >= 0;
        var hashes = new ExampleHashes(ExampleHashes.Compute(pixels), ExampleHashes.Compute(pixels, label));
        return new Image(this, path, isCached ? pixels.ToArray() : null, hashes);
    }

    /// <summary>
    /// A lost image becomes a blank one. That keeps the batches and the held-out rows as they are, and no other person's image
    /// counts twice, which example-level privacy forbids.
    /// </summary>
    private void Read(string path, Span<float> pixels)
    {
        if (ImageFile.FlawOf(path, folder.Shape, pixels) is not { } flaw)
        {
            _lost.TryRemove(path, out _);
            return;
        }

        pixels.Clear();
        if (_lost.TryAdd(path, true) && _lost.Count <= LostMax)
        {
            string meanwhile = Tolerated == 0 ? "" : " Until then, a blank image takes its place.";
            Warned($"{path} can no longer be read: {flaw}. Restore the file, or read the folder again by restarting.{meanwhile}");
        }

        if (_lost.Count > Tolerated && CountStillLost() > Tolerated)
        {
            throw new IOException("images that were read at the start can no longer be read; the site's log names them");
        }
    }

    private int CountStillLost()
    {
        var pixels = new float[folder.Shape.Length];
        foreach (string path in _lost.Keys.Where(path => ImageFile.FlawOf(path, folder.Shape, pixels) is null))
        {
            _lost.TryRemove(path, out _);
        }

        return _lost.Count;
    }

    private sealed class Image(ImageStore store, string path, float[]? cached, ExampleHashes hashes) : StoredExample(hashes)
    {
        public override ExampleStore Store => store;

        public override void Read(Span<float> features)
        {
            if (cached is null)
            {
                store.Read(path, features);
            }
            else
            {
                cached.CopyTo(features);
            }
        }
    }
}
