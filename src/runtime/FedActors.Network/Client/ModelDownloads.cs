namespace FedActors.Network.Client;

/// <summary>
/// Holds a link's current or interrupted model download; a new download replaces the previous one. On shutdown, the partial
/// content is saved to a directory for the next process. Thread-safe.
/// </summary>
/// <param name="directory">A dedicated directory; null to keep nothing across restarts.</param>
internal sealed class ModelDownloads(string? directory)
{
    private const int BufferBytes = 1 << 20;

    // Partial downloads below this size are not saved, because downloading them again is faster.
    private const long KeptBytesMin = 1 << 20;

    private readonly Lock _lock = new();
    private ModelDownload? _present;
    private bool _hasLooked;

    /// <summary>Returns the interrupted download of the model, or replaces the current download with a new one.</summary>
    /// <param name="shape">The expected tensors; null to accept any.</param>
    /// <param name="before">
    /// Returns a previous model to use as the base for a delta. Called only if no bytes have been received.
    /// </param>
    public ModelDownload Of(Sha256Digest digest, ModelShape? shape, Func<(Sha256Digest Digest, ModelVector Model)?> before)
    {
        lock (_lock)
        {
            if (_present?.Digest != digest || !Equals(_present.Shape, shape))
            {
                _present = new ModelDownload(digest, shape, directory);
                TakeUp(_present);
                _present.Before = _present.Position > 0 ? null : before();
            }

            return _present;
        }
    }

    /// <summary>Drops a download that is complete or no longer available.</summary>
    public void Forget(ModelDownload download)
    {
        lock (_lock)
        {
            _present = _present == download ? null : _present;
        }
    }

    /// <summary>
    /// Saves the partial download at shutdown. Fetches must already be cancelled; if one does not release the download in time,
    /// nothing is saved.
    /// </summary>
    public async Task KeepAsync(TimeSpan patience)
    {
        ModelDownload? present;
        lock (_lock)
        {
            present = _present;
        }

        if (directory is null || present is not { } download || !await download.Turn.WaitAsync(patience))
        {
            return;
        }

        try
        {
            if (download.Model is null && download.Position >= KeptBytesMin)
            {
                Directory.CreateDirectory(directory);
                Write(download, Path.Combine(directory, string.Create(CultureInfo.InvariantCulture, $"{download.Digest}.{download.Length}.part")));
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Ignore the error: saving is only an optimisation, and a partly written file can still be used to resume.
            return;
        }
        finally
        {
            download.Turn.Release();
        }
    }

    private static void Write(ModelDownload download, string path)
    {
        // No flush is needed, because the digest check detects damage from a power failure.
        using FileStream file = File.Create(path);
        var buffer = new byte[BufferBytes];
        int count;
        while ((count = download.CopyTo(file.Position, buffer)) > 0)
        {
            file.Write(buffer, 0, count);
        }
    }

    /// <summary>
    /// Loads the partial download saved by the previous process, on the first call only. All saved files are then deleted,
    /// because each has been loaded or is obsolete.
    /// </summary>
    private void TakeUp(ModelDownload download)
    {
        if (_hasLooked || directory is null || !Directory.Exists(directory))
        {
            return;
        }

        _hasLooked = true;
        foreach (string path in Directory.EnumerateFiles(directory, "*.part"))
        {
            try
            {
                string[] name = Path.GetFileName(path).Split('.');
                if (name[0] == download.Digest.ToString() && long.TryParse(name[1], NumberStyles.None, CultureInfo.InvariantCulture, out long length))
                {
                    Read(download, path, length);
                }
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException or MalformedInputException)
            {
                // The file is damaged or locked. The missing bytes are downloaded from the seed nodes.
                continue;
            }
            finally
            {
                DurableFile.Discard(path);
            }
        }
    }

    private static void Read(ModelDownload download, string path, long length)
    {
        using FileStream file = File.OpenRead(path);
        download.Begin(length);
        var buffer = new byte[BufferBytes];
        int count;
        while ((count = file.Read(buffer)) > 0)
        {
            download.Add(buffer.AsSpan(0, count));
        }
    }
}
