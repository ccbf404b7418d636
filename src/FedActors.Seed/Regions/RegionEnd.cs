namespace FedActors.Seed.Regions;

/// <summary>Fetches the parent run's final model, which is the result of the region's last round.</summary>
/// <param name="misfit">Receives the reason if the tensors of the parent's model differ from those of the region's model.</param>
internal sealed class RegionEnd(string run, RegionBridge bridge, PeerTransport transport, Action<string> misfit, ILogger log, CancellationToken leaving)
{
    private static readonly TimeSpan Again = TimeSpan.FromSeconds(10);

    private int _isBegun;

    /// <summary>Fetches the model, retrying until it succeeds. Later calls have no effect.</summary>
    /// <param name="link">The link to the parent's seed nodes.</param>
    /// <param name="reason">The reason why the parent run ended.</param>
    public async Task BringAsync(NodeLink link, string reason)
    {
        if (Interlocked.Exchange(ref _isBegun, 1) != 0)
        {
            return;
        }

        while (!leaving.IsCancellationRequested && !await TryAsync(link, reason))
        {
            await Task.Delay(Again, leaving).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<bool> TryAsync(NodeLink link, string reason)
    {
        RoundNumber? counted = null;
        try
        {
            var seeds = new SeedClient(transport, [.. link.Seeds.Select(seed => seed.AbsoluteUri)]);
            ModelPlace place = await seeds.LastModelAsync(run, leaving);
            counted = place.LastCounted is { } told ? new RoundNumber(told) : null;
            place = place.LastRound is { } round && round != place.Round ? await seeds.ModelAsync(run, round, leaving) : place;
            var digest = Sha256Digest.Parse(place.Digest);
            bridge.End(new RoundNumber(place.Round), digest, await link.ModelAsync(digest, leaving), counted, reason);
            return true;
        }
        catch (TransferException error) when (error.IsMalformed && counted is null or { Value: 0 })
        {
            misfit($"the parent run's last model does not match the model in the region's run file: {error.Message}");
            return true;
        }
        catch (Exception error)
        {
            if (!leaving.IsCancellationRequested)
            {
                log.Event(LogLevel.Warning, "above-last-model", "cannot fetch the parent run's last model yet: "
                    + $"{error.Message}", ("reason", error.Message));
            }

            return false;
        }
    }
}
