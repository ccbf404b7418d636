namespace FedActors.Seed.Regions;

/// <summary>Brings a region the model that the run above has ended with, which is what became of the region's last round.</summary>
/// <param name="misfit">Told why, where that model has other tensors than the region's.</param>
internal sealed class RegionEnd(string run, RegionBridge bridge, PeerTransport transport, Action<string> misfit, ILogger log, CancellationToken leaving)
{
    private static readonly TimeSpan Again = TimeSpan.FromSeconds(10);

    private int _isBegun;

    /// <summary>Tries until it is there; asked again, it goes on.</summary>
    /// <param name="link">The way to the seeds above.</param>
    /// <param name="reason">Why that run is over.</param>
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
            misfit($"its last model is not one that the region's file describes: {error.Message}");
            return true;
        }
        catch (Exception error)
        {
            if (!leaving.IsCancellationRequested)
            {
                log.Event(LogLevel.Warning, "above-last-model", $"run above: its last model cannot be had yet: {error.Message}", ("reason", error.Message));
            }

            return false;
        }
    }
}
