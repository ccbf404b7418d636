namespace FedActors.Cli.Running;

/// <summary>Fashion-MNIST for runs that want it on a machine that lacks it.</summary>
internal static class DownloadedImages
{
    /// <summary>Fetches the pictures into <c>data/</c> where a run names none and there are none.</summary>
    /// <param name="given">The folder of the command line; null for none.</param>
    /// <exception cref="MalformedInputException">They cannot be had; the message says what else to do.</exception>
    public static void Require(DataOptions data, string? given)
    {
        if (data.Source != DataSource.Idx || data.Idx.DrawnIfAbsent || data.Idx.Find(given) is not null)
        {
            return;
        }

        DatasetManifest manifest = DatasetManifest.FashionMnist;
        string directory = Path.Combine("data", manifest.Name);
        Console.Error.WriteLine($"fedactors: the pictures of {manifest.Name} are not on this machine; they are fetched once to {directory} (31 MB)");
        try
        {
            Fetch(data.Idx.Mirror is { } mirror ? manifest.At(mirror) ?? throw new MalformedInputException("data.idx.mirror", $"found {mirror}; wanted is an http or https address.") : manifest, directory, Console.Error, CancellationToken.None);
        }
        catch (MalformedInputException error)
        {
            throw new MalformedInputException(manifest.Name, $"the pictures are not on this machine and could not be fetched. Connect it once, or name a folder that has them, or others of MNIST's family, by --data DIR. {error.Message}");
        }
    }

    /// <summary>Fetches what is not there, continues what was cut off, and checks all.</summary>
    public static IReadOnlyList<string> Fetch(DatasetManifest manifest, string directory, TextWriter output, CancellationToken cancellation)
    {
        using var client = new HttpClient { Timeout = TimeSpan.FromSeconds(30) };
        return new DatasetDownload(client, TimeProvider.System).FetchAsync(manifest, directory, new DownloadLines(output), cancellation).GetAwaiter().GetResult();
    }

    /// <summary>A line for each stage and each tenth of a file; called where the bytes arrive, in order.</summary>
    private sealed class DownloadLines(TextWriter output) : IProgress<DownloadProgress>
    {
        private (string File, DownloadStage Stage, long Tenth) _said;

        public void Report(DownloadProgress value)
        {
            (string File, DownloadStage Stage, long Tenth) now = (value.File, value.Stage, value.Total is > 0 ? value.Received * 10 / value.Total.Value : 0);
            if (now == _said)
            {
                return;
            }

            _said = now;
            string total = value.Total is { } bytes ? $" of {bytes}" : "";
            output.WriteLine(value.Stage switch
            {
                DownloadStage.Kept => $"{value.File}: is there and good",
                DownloadStage.Done => $"{value.File}: complete and checked",
                DownloadStage.Retrying => $"{value.File}: the connection failed at byte {value.Received}; trying again",
                _ => $"{value.File}: {value.Received}{total} bytes",
            });
        }
    }
}
