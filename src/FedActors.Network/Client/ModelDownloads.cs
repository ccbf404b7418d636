namespace FedActors.Network.Client;

/// <summary>
/// The model that a link is fetching, or was when it was interrupted: one at a time, which gives way to the next. A process that stops leaves what has come in a
/// directory for the one after it. Safe for many threads.
/// </summary>
/// <param name="directory">Used by nothing else; null keeps nothing beyond the process.</param>
internal sealed class ModelDownloads(string? directory)
{
    private const int BufferBytes = 1 << 20;

    // Less than this is fetched again sooner than it is kept.
    private const long KeptBytesMin = 1 << 20;

    private readonly Lock _lock = new();
    private ModelDownload? _present;
    private bool _hasLooked;

    /// <summary>The download of that model: the one that was interrupted, or another that takes its place.</summary>
    /// <param name="shape">Its tensors; null takes what comes.</param>
    /// <param name="before">Asked for a model whose step to this one would do too, where nothing has come yet.</param>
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

    /// <summary>It is complete, or cannot be had any more.</summary>
    public void Forget(ModelDownload download)
    {
        lock (_lock)
        {
            _present = _present == download ? null : _present;
        }
    }

    /// <summary>The process stops: puts what has come where the next one finds it. Fetches have been cancelled; one that does not let go in time is left.</summary>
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
            // It only saves time. What the disk took is a beginning too.
            return;
        }
        finally
        {
            download.Turn.Release();
        }
    }

    private static void Write(ModelDownload download, string path)
    {
        // Not flushed to the disk: the digest tells what a power cut has done to it.
        using FileStream file = File.Create(path);
        var buffer = new byte[BufferBytes];
        int count;
        while ((count = download.CopyTo(file.Position, buffer)) > 0)
        {
            file.Write(buffer, 0, count);
        }
    }

    /// <summary>Looks once what the process before has left. It is read or out of date, so the file goes in any case.</summary>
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
                // Damaged or locked: what is missing comes from the seeds.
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
