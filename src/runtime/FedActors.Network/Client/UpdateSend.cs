using System.Diagnostics;
using System.Net.Http.Headers;
using System.Net;

namespace FedActors.Network.Client;

/// <summary>Uploads one update to the leader in chunks, resuming after interruptions.</summary>
internal sealed class UpdateSend
{
    // Bodies of at least this size are sent with Expect: 100-continue. The extra round trip costs less than sending a body that
    // is then refused.
    private const long AskFirstBytes = 1 << 20;

    private readonly PeerTransport _transport;
    private readonly TransferOptions _options;
    private readonly IUpdateFile _file;
    private readonly WelcomeTerms _terms;
    private readonly string _path;
    private long _offset;
    private bool _isOffsetKnown;
    private long _bytes;
    private TimeSpan _took;

    public UpdateSend(
        PeerTransport transport, TransferOptions options, TaskKey key, Sha256Digest body, IUpdateFile file, WelcomeTerms terms,
        bool isBegun)
    {
        _isOffsetKnown = !isBegun || file.Length < AskFirstBytes;
        (_transport, _options, _file, _terms) = (transport, options, file, terms);
        _path = LaneQuery.Add(WirePaths.Update(key, body), options.Lane);
    }

    /// <summary>
    /// Whether the seed node may count the update as soon as the upload is complete, without waiting for the UpdateReady
    /// message.
    /// </summary>
    public bool IsOffer { get; init; }

    /// <summary>The upload speed of the delivered chunks; null if they were too small to measure.</summary>
    public double? BytesPerSecond => LinkSpeed.Of(_bytes, _took);

    /// <summary>Uploads the update, and returns when the seed node has received and verified all of it.</summary>
    /// <exception cref="TransferException">The update was refused or could not be delivered within the retry limit.</exception>
    public async Task RunAsync(Func<Uri> leader, CancellationToken cancellation)
    {
        // If the upload also acts as the UpdateReady message, the task can end before the upload's response arrives. Cancelling
        // at that point would close the connection, so cancellation is delayed briefly.
        using var patient = new CancellationTokenSource();
        using (cancellation.Register(Cancel))
        {
            await TryAllAsync(leader, patient.Token);
        }

        void Cancel()
        {
            if (IsOffer || _file is GrowingFile { IsRead: true })
            {
                patient.CancelAfter(TimeSpan.FromMilliseconds(250));
            }
            else
            {
                patient.Cancel();
            }
        }
    }

    private async Task TryAllAsync(Func<Uri> leader, CancellationToken cancellation)
    {
        if (_file.Length > _terms.UploadBytesMax)
        {
            throw new TransferException($"the update is {_file.Length} bytes long; the seed node accepts at most "
                + $"{_terms.UploadBytesMax}. Ask its operator to raise the limit.");
        }

        string last = "";
        Uri? asked = null;
        for (int failures = 0; failures < _options.TriesMax;)
        {
            Uri seed = leader();
            long before = _offset;
            TimeSpan wait;

            // An upload offset reported by one seed node is not valid for another seed node.
            _isOffsetKnown &= asked is null || asked == seed;
            asked = seed;
            try
            {
                if (await TryAsync(seed, cancellation))
                {
                    return;
                }

                failures = 0;
                continue;
            }
            catch (ProblemException error)
            {
                Problem problem = error.Problem;
                last = $"{problem.Reason}: {problem.Detail}";
                if (!CanGoOn(problem))
                {
                    throw new TransferException(last);
                }

                wait = TimeSpan.FromMilliseconds(problem.RetryAfterMilliseconds ?? 0);
            }
            catch (Exception error) when (DialFailure.IsExpected(error) && !cancellation.IsCancellationRequested)
            {
                last = _transport.Explain(error, seed);
                _isOffsetKnown = false;
                wait = TimeSpan.Zero;
            }

            failures = _offset - before >= _options.ProgressBytesMin ? 1 : failures + 1;
            if (failures < _options.TriesMax)
            {
                TimeSpan delay = _options.DelayAfter(failures);
                delay = wait > delay ? wait : delay;
                await Task.Delay(delay < _options.RetryDelayMax ? delay : _options.RetryDelayMax, cancellation);
            }
        }

        throw new TransferException($"the update could not be uploaded after {_options.TriesMax} attempts; last error: {last}");
    }

    /// <summary>Sends the next chunk. Returns true if it was the last one.</summary>
    private async Task<bool> TryAsync(Uri seed, CancellationToken cancellation)
    {
        using TransferClock clock = _transport.StartTransfer(seed, _options.IdleTimeout, cancellation);
        var address = seed.At(_path);
        if (!_isOffsetKnown)
        {
            (_offset, _isOffsetKnown) = (await AskOffsetAsync(address, clock.Token), true);
        }

        long length = Math.Min(_file.Length - _offset, _terms.ChunkBytesMax);
        using var request = new HttpRequestMessage(HttpMethod.Put, address)
        {
            Version = HttpVersion.Version11,
            Content = new UpdateContent(_file, _offset, length, clock.Wind),
        };
        request.Headers.ExpectContinue = _offset == 0 && length >= AskFirstBytes && !IsOffer && _file is not GrowingFile ? true : null;
        if (IsOffer)
        {
            request.Headers.Add(WirePaths.UploadOffers, "answer");
        }

        long began = Stopwatch.GetTimestamp();
        using HttpResponseMessage response = await SendAsync(request, address, clock);
        if (response.IsSuccessStatusCode)
        {
            _bytes += length;
            _took += Stopwatch.GetElapsedTime(began);
        }

        switch (response.StatusCode)
        {
            case HttpStatusCode.OK:
                return true;
            case HttpStatusCode.Accepted:
                _offset = OffsetOf(response) ?? _offset + length;
                return false;
            default:
                throw await ProblemException.ReadAsync(response, clock.Token);
        }
    }

    /// <summary>
    /// Sends a chunk, and meanwhile asks how much of it has arrived. Buffers and proxies accept megabytes at once, so on a slow
    /// link the writes end long before the upload does.
    /// </summary>
    private async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, Uri address, TransferClock clock)
    {
        Task<HttpResponseMessage> sending = _transport.Bulk.SendAsync(request, clock.Token);
        using var asking = CancellationTokenSource.CreateLinkedTokenSource(clock.Token);
        for (long arrived = _offset; !await EndsWithinAsync(sending, _options.IdleTimeout / 4);)
        {
            Task<long> offset = AskOffsetAsync(address, asking.Token);
            await Task.WhenAny(sending, offset);
            if (offset.IsCompletedSuccessfully && await offset > arrived)
            {
                arrived = await offset;
                clock.Wind();
            }
        }

        await asking.CancelAsync();
        return await sending;
    }

    private static async Task<bool> EndsWithinAsync(Task task, TimeSpan wait)
    {
        await task.WaitAsync(wait).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }

    private async Task<long> AskOffsetAsync(Uri address, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Head, address) { Version = HttpVersion.Version11 };
        using HttpResponseMessage response = await _transport.Bulk.SendAsync(request, cancellation);
        return response.StatusCode == HttpStatusCode.OK ? Math.Min(OffsetOf(response) ?? 0, _file.Length) : 0;
    }

    /// <summary>Adjusts the offset after a refusal. Returns false if the upload must not be retried.</summary>
    private bool CanGoOn(Problem problem)
    {
        switch (problem.Reason)
        {
            case Reasons.OffsetMismatch:
                (_offset, _isOffsetKnown) = (Math.Min(problem.Offset ?? 0, _file.Length), problem.Offset is not null);
                return true;
            case Reasons.DigestMismatch:
                // The bytes were corrupted in transit or in the seed node's spool, and the seed node has discarded them.
                // Restart from the beginning.
                (_offset, _isOffsetKnown) = (0, true);
                return true;
            case Reasons.Truncated:
                _isOffsetKnown = false;
                return true;
            default:
                _isOffsetKnown = false;
                return problem.Retryable;
        }
    }

    private static long? OffsetOf(HttpResponseMessage response) =>
        response.Headers.TryGetValues(WirePaths.UploadOffset, out IEnumerable<string>? values)
        && long.TryParse(values.FirstOrDefault(), NumberStyles.None, CultureInfo.InvariantCulture, out long offset)
            ? offset
            : null;
}

/// <summary>HTTP content for one chunk of an update's file, generated while it is sent.</summary>
internal sealed class UpdateContent : HttpContent
{
    private const int BufferBytes = 1 << 17;

    private readonly IUpdateFile _file;
    private readonly long _from;
    private readonly long _length;
    private readonly Action _moved;

    public UpdateContent(IUpdateFile file, long from, long length, Action moved)
    {
        (_file, _from, _length, _moved) = (file, from, length, moved);
        Headers.ContentType = new MediaTypeHeaderValue("application/octet-stream");

        // An empty body with "bytes */total" asks whether the upload is complete.
        Headers.ContentRange = length == 0
            ? new ContentRangeHeaderValue(file.Length)
            : new ContentRangeHeaderValue(from, from + length - 1, file.Length);
    }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent((int)Math.Min(_length, BufferBytes));
        try
        {
            int count;
            for (long sent = 0; sent < _length; sent += count)
            {
                count = (int)Math.Min(_length - sent, buffer.Length);
                if (_file is GrowingFile growing)
                {
                    await growing.ReachAsync(_from + sent + count, cancellationToken);
                }

                _file.CopyTo(_from + sent, buffer.AsSpan(0, count));
                await stream.WriteAsync(buffer.AsMemory(0, count), cancellationToken);
                _moved();
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    protected override bool TryComputeLength(out long length)
    {
        length = _length;
        return true;
    }
}
