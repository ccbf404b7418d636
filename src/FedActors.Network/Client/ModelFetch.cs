using System.Diagnostics;
using System.Net;

namespace FedActors.Network.Client;

/// <summary>
/// Fetches one model from any seed that has it, and goes on where the download was cut, be it by this fetch or one before. A seed that has the step from the model
/// before may send only that.
/// </summary>
internal sealed class ModelFetch(PeerTransport transport, ModelDownload download, TransferOptions options)
{
    private const int StepHeadMax = 1 << 16;

    private long _bytes;
    private TimeSpan _took;

    /// <summary>How fast it came, over all tries, waits between them left out; null where it was too short to tell.</summary>
    public double? BytesPerSecond => LinkSpeed.Of(_bytes, _took);

    /// <summary>Fetches it.</summary>
    /// <param name="sources">Where to ask, in this order; asked anew before each try, because leaders change.</param>
    /// <exception cref="TransferException">No seed gave it within the tries.</exception>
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
        string model = download.Digest.Short, last = "no seed is known";
        int failures = 0, unknown = 0;
        bool isMalformed = false;
        for (int turn = 0; failures < options.TriesMax; turn++)
        {
            IReadOnlyList<Uri> seeds = sources();
            Uri seed = seeds[turn % seeds.Count];
            long before = download.Position;
            try
            {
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
                throw new TransferException($"model {model} is in no store any more; the last answer: {last}") { IsGone = true };
            }

            failures = download.Position - before >= options.ProgressBytesMin ? 1 : failures + 1;
            if (failures < options.TriesMax)
            {
                await Task.Delay(options.DelayAfter(failures), cancellation);
            }
        }

        throw new TransferException($"model {model} could not be had in {options.TriesMax} tries; the last: {last}") { IsMalformed = isMalformed };
    }

    private async Task<ModelVector> TryAsync(Uri seed, CancellationToken cancellation)
    {
        if (download.IsAllHere)
        {
            // The line broke, or the fetch was cancelled, behind the last byte.
            return download.Finish();
        }

        using var clock = new TransferClock(options.IdleTimeout, cancellation);
        using HttpResponseMessage response = await BlobTransfer.AskAsync(
            transport, seed, download.Digest, download, clock.Token, download.Before?.Digest, options.Lane);
        // Once only: where the step does not lead to the model, the next try takes it whole. That needs its room.
        (ModelVector? before, download.Before) = (download.Before?.Model, null);
        if (response.StatusCode == HttpStatusCode.IMUsed && before is not null)
        {
            return download.Complete(await TakeStepAsync(response, before, clock) ?? throw new IOException("the step that came does not lead to the model"));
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

        byte[] file = GC.AllocateUninitializedArray<byte>((int)length);
        await using Stream body = await response.Content.ReadAsStreamAsync(clock.Token);
        for (int at = 0, read; at < file.Length; at += read, clock.Wind())
        {
            read = await body.ReadAsync(file.AsMemory(at), clock.Token);
            if (read == 0)
            {
                return null;
            }
        }

        return ModelStep.Take(file, before) is { } next && ModelFile.Digest(next) == download.Digest ? next : null;
    }
}
