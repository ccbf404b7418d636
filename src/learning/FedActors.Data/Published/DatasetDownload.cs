namespace FedActors.Data.Published;

/// <summary>
/// Downloads a published data set. It resumes interrupted downloads, verifies every file and skips files that already exist and
/// are valid.
/// </summary>
/// <param name="client">The HTTP client. Its timeout limits the wait for the response headers.</param>
/// <param name="time">The clock for retry delays and the stall timeout.</param>
internal sealed class DatasetDownload(HttpClient client, TimeProvider time)
{
    /// <summary>
    /// The number of attempts without progress before the download fails. The delays between attempts are 1, 2, 4 and 8
    /// seconds.
    /// </summary>
    public const int TriesMax = 5;

    // An attempt that receives at least this many bytes resets the attempt count, so that a download can complete even on an
    // unreliable connection.
    private const int ProgressBytesMin = 1 << 16;

    /// <summary>Downloads every file that is missing or invalid.</summary>
    /// <param name="progress">Receives a report for every mebibyte and every change of stage; may be null.</param>
    /// <param name="cancellation">Cancels the download. The received data is kept, and the next call resumes from it.</param>
    /// <returns>The paths of the files, in the manifest's order.</returns>
    /// <exception cref="MalformedInputException">
    /// The server's files do not match the manifest, or the files cannot be written.
    /// </exception>
    public async Task<IReadOnlyList<string>> FetchAsync(
        DatasetManifest manifest, string directory, IProgress<DownloadProgress>? progress, CancellationToken cancellation)
    {
        var paths = new List<string>();
        try
        {
            Directory.CreateDirectory(directory);
            foreach (DatasetFile file in manifest.Files)
            {
                paths.Add(await FetchFileAsync(manifest, file, directory, progress, cancellation));
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(directory, $"cannot be used: {e.Message} Choose another directory.");
        }

        return paths;
    }

    /// <summary>
    /// Verifies a file against the manifest. Returns null if it matches, or a sentence that describes the difference.
    /// </summary>
    public static string? Check(string path, DatasetFile expected)
    {
        using FileStream file = File.OpenRead(path);
        using Stream contents = CheckedGzip.Open(file, path);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[1 << 16];
        long length = 0;
        try
        {
            // Stop reading as soon as the contents exceed the expected length.
            while (length <= expected.ContentLength && contents.Read(buffer) is var read and > 0)
            {
                length += read;
                hash.AppendData(buffer, 0, read);
            }
        }
        catch (MalformedInputException)
        {
            return $"the gzip data is truncated or damaged after {length} of the expected {expected.ContentLength} bytes.";
        }

        if (length != expected.ContentLength)
        {
            string size = length > expected.ContentLength ? "more than" : $"{length} bytes, not";
            return $"the decompressed file has {size} the expected {expected.ContentLength} bytes.";
        }

        var found = new Sha256Digest(hash.GetHashAndReset());
        return found == expected.ContentDigest ? null : $"the SHA-256 digest of the contents is {found}; expected "
            + $"{expected.ContentDigest}.";
    }

    private async Task<string> FetchFileAsync(
        DatasetManifest manifest, DatasetFile file, string directory, IProgress<DownloadProgress>? progress, CancellationToken cancellation)
    {
        string target = Path.Combine(directory, file.Name);
        void Report(DownloadStage stage, long received, long? total) => progress?.Report(new DownloadProgress(file.Name, stage, received, total));
        if (File.Exists(target) && Check(target, file) is null)
        {
            Report(DownloadStage.Kept, new FileInfo(target).Length, new FileInfo(target).Length);
            return target;
        }

        var address = new Uri(manifest.BaseAddress, file.Name);
        var part = new PartialFile(client, time, address, $"{target}.part", Report);
        bool isLeftover = part.Length > 0;
        string? finding = await ReceiveAsync(part, file, address, Report, cancellation);
        if (finding is not null && isLeftover)
        {
            // A partial file left by an earlier call may belong to another version of the file, so retry once from the start.
            finding = await ReceiveAsync(part, file, address, Report, cancellation);
        }

        if (finding is not null)
        {
            throw new MalformedInputException($"{address}",
                $"{finding} The download was removed. Try again later, or copy a valid {file.Name} to {target}.");
        }

        long length = part.Length;
        DurableFile.Move(part.Path, target);
        Report(DownloadStage.Done, length, length);
        return target;
    }

    /// <summary>
    /// Downloads and verifies the whole file. If the file is invalid, it is deleted and the reason is returned.
    /// </summary>
    private async Task<string?> ReceiveAsync(
        PartialFile part, DatasetFile file, Uri address, Action<DownloadStage, long, long?> report, CancellationToken cancellation)
    {
        for (int attempt = 1; ; attempt++)
        {
            long before = part.Length;
            try
            {
                await part.ReceiveAsync(cancellation);
                break;
            }
            catch (Exception e) when (MayPass(e, cancellation))
            {
                attempt = part.Length - before >= ProgressBytesMin ? 1 : attempt;
                if (attempt == TriesMax)
                {
                    throw new MalformedInputException($"{address}", $"the download failed after {TriesMax} attempts; the last "
                        + $"error was: {LoginAddress.HideIn(e.Message)} "
                        + $"{part.Length} bytes are kept in {part.Path}; run the command again to "
                        + "continue.");
                }

                report(DownloadStage.Retrying, part.Length, null);
                await Task.Delay(TimeSpan.FromSeconds(1 << (attempt - 1)), time, cancellation);
            }
        }

        string? finding = Check(part.Path, file);
        if (finding is not null)
        {
            part.Delete();
        }

        return finding;
    }

    /// <summary>Whether a failure is transient: a network error or a timeout, but not cancellation by the caller.</summary>
    private static bool MayPass(Exception e, CancellationToken cancellation) => e switch
    {
        HttpRequestException or IOException => true,
        OperationCanceledException => !cancellation.IsCancellationRequested,
        _ => false,
    };
}

internal enum DownloadStage
{
    /// <summary>The file already existed and is valid.</summary>
    Kept,
    Receiving,

    /// <summary>The connection failed, and the download is waiting to retry.</summary>
    Retrying,

    /// <summary>The file is complete and verified, and has its final name.</summary>
    Done,
}

/// <summary>The download progress of one file.</summary>
/// <param name="Received">The number of compressed bytes written to disk so far.</param>
/// <param name="Total">The total number of compressed bytes, or null if the server does not report it.</param>
internal sealed record DownloadProgress(string File, DownloadStage Stage, long Received, long? Total);
