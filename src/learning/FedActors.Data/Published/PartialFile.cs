using System.Net;
using System.Net.Http.Headers;

namespace FedActors.Data.Published;

/// <summary>
/// A download in progress. The received data is stored as <c>NAME.part</c>, and later requests resume at the end of that file.
/// </summary>
internal sealed class PartialFile(HttpClient client, TimeProvider time, Uri address, string path, Action<DownloadStage, long, long?> report)
{
    /// <summary>The maximum number of bytes to download, so that an endless response cannot fill the disk.</summary>
    public const long LengthMax = 256L << 20;

    /// <summary>The time without data from the server after which the connection is considered lost.</summary>
    public static readonly TimeSpan StallMax = TimeSpan.FromSeconds(60);

    private const int ReportBytes = 1 << 20;

    public string Path { get; } = path;

    public long Length => File.Exists(Path) ? new FileInfo(Path).Length : 0;

    public void Delete() => File.Delete(Path);

    /// <summary>
    /// Makes one request for the missing bytes. Transient failures throw <see cref="HttpRequestException"/> or
    /// <see cref="IOException"/>.
    /// </summary>
    public async Task ReceiveAsync(CancellationToken cancellation)
    {
        long have = Length;
        using var request = new HttpRequestMessage(HttpMethod.Get, address);
        if (have > 0)
        {
            request.Headers.Range = new RangeHeaderValue(have, null);
        }

        using HttpResponseMessage response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
        ContentRangeHeaderValue? range = response.Content.Headers.ContentRange;
        if (response.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable && have > 0 && range?.Length == have)
        {
            return;
        }

        RequireAnswer(response, have, range);
        bool isContinued = response.StatusCode == HttpStatusCode.PartialContent;

        // A 200 response to a Range request contains the whole file, so the partial file is overwritten.
        FileStream? part = null;
        OnDisk(() => part = new FileStream(Path, isContinued ? FileMode.Append : FileMode.Create, FileAccess.Write));
        using FileStream file = part!;
        long start = isContinued ? have : 0;
        await SaveAsync(response, file, start, start + response.Content.Headers.ContentLength, cancellation);
    }

    private void RequireAnswer(HttpResponseMessage response, long have, ContentRangeHeaderValue? range)
    {
        HttpStatusCode status = response.StatusCode;
        bool isOtherPart = status == HttpStatusCode.RequestedRangeNotSatisfiable
            || (status == HttpStatusCode.PartialContent && range?.From != have);
        if (isOtherPart && have > 0)
        {
            Delete();
            throw new HttpRequestException(
                $"the server cannot resume at byte {have} (it returned {(int)status}, range {range}); starting over");
        }

        if ((int)status >= 500 || status is HttpStatusCode.RequestTimeout or HttpStatusCode.TooManyRequests)
        {
            throw new HttpRequestException($"the server returned {(int)status} ({response.ReasonPhrase})");
        }

        if (isOtherPart || status is not (HttpStatusCode.OK or HttpStatusCode.PartialContent))
        {
            throw new MalformedInputException($"{address}", $"the server returned {(int)status} ({response.ReasonPhrase}); "
                + "expected 200 or 206. Check the address, or copy the file into place manually.");
        }
    }

    private async Task SaveAsync(HttpResponseMessage response, FileStream file, long start, long? total, CancellationToken cancellation)
    {
        using var stall = new CancellationTokenSource(StallMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, stall.Token);
        var buffer = new byte[1 << 16];
        long have = start, reported = start - ReportBytes;
        try
        {
            using Stream body = await response.Content.ReadAsStreamAsync(either.Token);
            while (await body.ReadAsync(buffer, either.Token) is var read and > 0)
            {
                stall.CancelAfter(StallMax);
                have += read;
                if (have > LengthMax)
                {
                    throw new MalformedInputException($"{address}", $"the server sent more than {LengthMax} bytes, which is "
                        + "larger than any file in the data set. Check the address.");
                }

                OnDisk(() => file.Write(buffer, 0, read));
                if (have - reported >= ReportBytes)
                {
                    report(DownloadStage.Receiving, have, total);
                    reported = have;
                }
            }
        }
        catch (OperationCanceledException) when (stall.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            throw new HttpRequestException($"no data was received for {StallMax.TotalSeconds} seconds.");
        }

        OnDisk(() => file.Flush(flushToDisk: true));
        report(DownloadStage.Receiving, have, total);
    }

    /// <summary>
    /// Converts disk errors to another exception type. Otherwise they would be retried like network errors, which are also
    /// IOExceptions.
    /// </summary>
    private void OnDisk(Action action)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(Path, $"cannot be written: {e.Message} Free up disk space, or choose another "
                + "directory.");
        }
    }
}
