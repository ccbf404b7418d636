namespace FedActors.Runs.Local;

/// <summary>Downloads the Fashion-MNIST data set for runs that need it.</summary>
internal static class DownloadedImages
{
    /// <summary>Downloads the images into <c>data/</c> if the run needs them and they are not already present.</summary>
    /// <param name="given">The directory given with <c>--data</c>, or null.</param>
    /// <exception cref="MalformedInputException">The download failed.</exception>
    public static void Require(SourceOptions data, string? given, MessageSink messages)
    {
        if (data.Source != DataSource.Idx || data.Idx.DrawnIfAbsent || data.Idx.Find(given) is not null)
        {
            return;
        }

        DatasetManifest manifest = DatasetManifest.FashionMnist;
        string directory = Path.Combine("data", manifest.Name);
        messages.Note($"the {manifest.Name} images are not on this machine; downloading them once to {directory} (31 MB)");
        try
        {
            Fetch(UseMirror(manifest, data.Idx.Mirror), directory, messages.ReportStatus, CancellationToken.None);
        }
        catch (MalformedInputException error)
        {
            throw new MalformedInputException(manifest.Name, "the images are not on this machine and could not be downloaded. "
                + "Connect to the internet once, or use --data DIR to specify a folder that contains these images or another "
                + $"data set in MNIST format. {error.Message}");
        }
    }

    /// <summary>Downloads missing files, resumes partial ones, and verifies all of them.</summary>
    public static IReadOnlyList<string> Fetch(
        DatasetManifest manifest, string directory, Action<string> report, CancellationToken cancellation)
    {
        using var client = new HttpClient { Timeout = TimeSpan.FromSeconds(30) };
        var download = new DatasetDownload(client, TimeProvider.System);
        return download.FetchAsync(manifest, directory, new DownloadLines(report), cancellation).GetAwaiter().GetResult();
    }

    private static DatasetManifest UseMirror(DatasetManifest manifest, string? mirror)
    {
        if (mirror is null)
        {
            return manifest;
        }

        return manifest.At(mirror)
            ?? throw new MalformedInputException("data.idx.mirror",
                $"found {LoginAddress.Quote(mirror)}; expected an http or https address.");
    }

    /// <summary>
    /// Reports a line for each download stage and for every 10% of a file. Called synchronously, so the lines are in
    /// order.
    /// </summary>
    private sealed class DownloadLines(Action<string> report) : IProgress<DownloadProgress>
    {
        private (string File, DownloadStage Stage, long Tenth) _reported;

        public void Report(DownloadProgress value)
        {
            long tenth = value.Total is > 0 ? value.Received * 10 / value.Total.Value : 0;
            (string, DownloadStage, long) now = (value.File, value.Stage, tenth);
            if (now == _reported)
            {
                return;
            }

            _reported = now;
            string total = value.Total is { } bytes ? $" of {bytes}" : "";
            report(value.Stage switch
            {
                DownloadStage.Kept => $"{value.File}: already present and verified",
                DownloadStage.Done => $"{value.File}: downloaded and verified",
                DownloadStage.Retrying => $"{value.File}: the connection failed at byte {value.Received}; retrying",
                _ => $"{value.File}: {value.Received}{total} bytes",
            });
        }
    }
}
