namespace FedActors.Network.Joining;

/// <summary>
/// Keeps the kit of a node or a person up to date. It sends only the digest of the kit's public key, and the authority's
/// revocation lists to a seed node that has older ones.
/// </summary>
internal sealed class KitRenewal(KitUpdater updater, RelayClient seeds) : IDisposable
{
    // An invalid kit is checked at every tick, because its process can do nothing else.
    private const int TicksPerCheck = 12;

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(5), Fresh = TimeSpan.FromHours(1);

    private readonly CancellationTokenSource _stop = new();

    /// <summary>Completes after disposal, once nothing writes to the kit any more.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    private string Stamp => Path.Combine(updater.Kit.Directory, "trust.checked");

    /// <summary>Updates the kit before returning, unless it is valid and was checked recently, and then every minute.</summary>
    /// <param name="report">See <see cref="KitUpdater"/>.</param>
    public static KitRenewal Start(SiteKit kit, RelayClient seeds, Action<string, bool> report, CancellationToken stop = default)
    {
        var updater = new KitUpdater(kit, seeds.Time, report);
        var renewal = new KitRenewal(updater, seeds);
        DateTimeOffset now = seeds.Time.GetUtcNow();
        string last = File.Exists(renewal.Stamp) ? renewal.Stamp : Path.Combine(kit.Directory, SiteKit.CertificateFile);
        bool isDue = kit.Validate(now) is not null || (now.UtcDateTime - File.GetLastWriteTimeUtc(last)).Duration() > Fresh;
        updater.ApplyLocal();
        if (isDue)
        {
            // Only this check keeps its caller waiting, so only it reports a slow connection.
            renewal.RefreshAllAsync(seeds with { Waiting = text => report(text, true) }, stop).GetAwaiter().GetResult();
        }

        renewal.Ended = renewal.RepeatAsync();
        return renewal;
    }

    /// <summary>Asks every seed node, because a revoked one could withhold its own revocation.</summary>
    public Task RefreshAsync(CancellationToken stop) => RefreshAllAsync(seeds, stop);

    public void Dispose() => _stop.Cancel();

    private Task RefreshAllAsync(RelayClient all, CancellationToken stop) =>
        Task.WhenAll(all.Each.Select(seed => RefreshAsync(seed, stop)));

    private async Task RepeatAsync()
    {
        using var timer = new PeriodicTimer(Tick, seeds.Time);
        // A cancelled wait would capture a stack trace, which takes a command 40 ms.
        using CancellationTokenRegistration ending = _stop.Token.Register(timer.Dispose);
        for (long tick = 1; await timer.WaitForNextTickAsync(); tick++)
        {
            updater.ApplyLocal();
            if (tick % TicksPerCheck == 0 || updater.Kit.Validate(seeds.Time.GetUtcNow()) is not null)
            {
                await RefreshAsync(_stop.Token);
            }
        }
    }

    private async Task RefreshAsync(RelayClient seed, CancellationToken stop)
    {
        try
        {
            TrustUpdate update = await FetchAsync(seed, stop);
            string? failure = updater.Apply(update);
            if (update.RevocationList < (long)updater.Kit.Anchors.Bundle.Number)
            {
                await OfferListsAsync(seed, stop);
            }

            if (failure is null)
            {
                SecretFile.WritePublic(Stamp, "");
                File.SetLastWriteTimeUtc(Stamp, seeds.Time.GetUtcNow().UtcDateTime);
            }
        }
        catch (Exception error) when (Reply.Classify(error) is ReplyKind.Retryable
            || error is OperationCanceledException or IOException or UnauthorizedAccessException)
        {
            // The caller's own requests report an unreachable seed node. A missing stamp only causes another check.
        }
        catch (Exception error)
        {
            updater.Warn($"The check for a renewal at {seed.Seeds[0]} failed and will be repeated: {error.Message}");
        }
    }

    /// <summary>A seed node has older lists if it has lost its disk, or if nobody has copied the newest to it.</summary>
    private async Task OfferListsAsync(RelayClient seed, CancellationToken stop)
    {
        try
        {
            await (seed with { Kit = updater.Kit }).OfferAsync(new RevocationOffer(updater.Kit.Anchors.Bundle.ListsPem), stop);
        }
        catch (ProblemException error)
        {
            updater.Warn($"{seed.Seeds[0]} has an older revocation list, and refused the newer one: {error.Message}");
        }
    }

    private async Task<TrustUpdate> FetchAsync(RelayClient seed, CancellationToken stop)
    {
        try
        {
            return await (seed with { Kit = updater.Kit }).FetchAsync(updater.KeyId, stop);
        }
        catch (NoSeedException error) when (!error.IsUnreachable)
        {
            // After a missed root rotation, neither side accepts the other's certificate.
            return await (seed with { Kit = null }).FetchAsync(updater.KeyId, stop);
        }
    }
}
