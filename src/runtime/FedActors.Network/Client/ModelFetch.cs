using System.Diagnostics;
using System.Net;

namespace FedActors.Network.Client;

/// <summary>
/// Downloads one model from any seed node that has it, resuming an interrupted download. A seed node may send only the delta
/// from the previous model.
/// </summary>
internal sealed class ModelFetch(PeerTransport transport, ModelDownload download, TransferOptions options)
{
    private const int StepHeadMax = 1 << 16;

    private long _bytes;
    private TimeSpan _took;

    /// <summary>The download speed over all attempts, excluding waits; null if the transfer was too short to measure.</summary>
    public double? BytesPerSecond => LinkSpeed.Of(_bytes, _took);

    /// <inheritdoc cref="ClientInput.Fetched.StepBytes"/>
    public long? StepBytes { get; private set; }

    /// <summary>Downloads the model.</summary>
    /// <param name="sources">
    /// Returns the seed nodes in order of preference. It is called before each attempt, because the leader can change.
    /// </param>
    /// <exception cref="TransferException">No seed node delivered the model within the retry limit.</exception>
    public async Task<ModelVector> RunAsync(Func<IReadOnlyList<Uri>> sources, CancellationToken cancellation)
    {
        await download.Turn.WaitAsync(cancellation);
        try
        {
            return download.Model ?? await TryAllAsync(sources, cancellation);
        }
        finally
        {
            download.Turn.Release();
        }
    }

    private async Task<ModelVector> TryAllAsync(Func<IReadOnlyList<Uri>> sources, CancellationToken cancellation)
    {
        string model = download.Digest.Short, last = "no seed node is known";
        int failures = 0, unknown = 0;
        bool isMalformed = false;
        for (int turn = 0; failures < options.TriesMax; turn++)
        {
            IReadOnlyList<Uri> seeds = sources();
            Reached reached = await transport.ReachInTurnAsync(seeds, turn, cancellation);
            Uri seed = reached.Seed;
            long before = download.Position;
            try
            {
                reached.ThrowIfFailed();
                return await TryAsync(seed, cancellation);
            }
            catch (Exception error) when (DialFailure.IsExpected(error) && !cancellation.IsCancellationRequested)
            {
                unknown = error is ProblemException { Problem.Reason: Reasons.UnknownBlob } ? unknown + 1 : 0;
                last = transport.Explain(error, seed);
                isMalformed = error is MalformedInputException;
            }

            if (unknown >= seeds.Count)
            {
                throw new TransferException($"model {model} is no longer in the store; last response: {last}") { IsGone = true };
            }

            failures = download.Position - before >= options.ProgressBytesMin ? 1 : failures + 1;
            if (failures < options.TriesMax)
            {
                await Task.Delay(options.DelayAfter(failures), cancellation);
            }
        }

        throw new TransferException($"model {model} could not be downloaded after {options.TriesMax} attempts; last error: "
            + $"{last}") { IsMalformed = isMalformed };
    }

    private async Task<ModelVector> TryAsync(Uri seed, CancellationToken cancellation)
    {
        if (download.IsAllHere)
        {
            // The previous fetch was interrupted after the last byte.
            return download.Finish();
        }

        using TransferClock clock = transport.StartTransfer(seed, options.IdleTimeout, cancellation);
        using HttpResponseMessage response = await BlobTransfer.AskAsync(
            transport, seed, download.Digest, download, clock.Token, download.Before?.Digest, options.Lane);
        // Try the delta only once. If it fails, the next attempt downloads the whole model and needs the memory that the
        // previous model occupies.
        (ModelVector? before, download.Before) = (download.Before?.Model, null);
        if (response.StatusCode == HttpStatusCode.IMUsed && before is not null)
        {
            return download.Complete(await TakeStepAsync(response, before, clock) ?? throw new IOException(
                "applying the received delta does not produce the expected model"));
        }

        (long position, long began) = (response.StatusCode == HttpStatusCode.OK ? 0 : download.Position, Stopwatch.GetTimestamp());
        try
        {
            await BlobTransfer.TakeAsync(response, download, clock);
        }
        finally
        {
            _took += Stopwatch.GetElapsedTime(began);
            _bytes += Math.Max(0, download.Position - position);
        }

        return download.Finish();
    }

    private async Task<ModelVector?> TakeStepAsync(HttpResponseMessage response, ModelVector before, TransferClock clock)
    {
        if (response.Content.Headers.ContentLength is not { } length || length > ((long)before.Dimension * sizeof(float)) + StepHeadMax || length > Array.MaxLength)
        {
            return null;
        }

        // The reader has its own task, so that decoding does not count towards the measured speed.
        (var files, var arrived) = (new byte[length], new Watermark());
        Task reading = Task.Run(() => ReadStepsAsync(response, files, arrived, clock));
        var intake = new StepIntake(files, before);
        foreach (long needed in intake.Apply())
        {
            if (!await arrived.ReachAsync(needed, CancellationToken.None))
            {
                break;
            }
        }

        await reading;
        return intake.Result is var (next, digest) && digest == download.Digest ? next : null;
    }

    private async Task ReadStepsAsync(HttpResponseMessage response, byte[] files, Watermark arrived, TransferClock clock)
    {
        try
        {
            long began = Stopwatch.GetTimestamp();
            await using Stream body = await response.Content.ReadAsStreamAsync(clock.Token);
            for (int at = 0; at < files.Length; clock.Wind())
            {
                arrived.Raise(at += await body.ReadAtLeastAsync(files.AsMemory(at), 1, cancellationToken: clock.Token));
            }

            (StepBytes, _bytes, _took) = (files.Length, _bytes + files.Length, _took + Stopwatch.GetElapsedTime(began));
        }
        finally
        {
            arrived.Close();
        }
    }
}
