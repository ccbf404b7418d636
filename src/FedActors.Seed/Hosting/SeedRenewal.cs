using FedActors.Network.Joining;

namespace FedActors.Seed.Hosting;

/// <summary>Hosts a seed node's relay, and keeps its own kit and a region's upstream kit up to date.</summary>
internal sealed class SeedRenewal : IDisposable
{
    private static readonly TimeSpan KitInterval = TimeSpan.FromSeconds(1), StoreInterval = TimeSpan.FromSeconds(5);

    private readonly ExpiryWatch _expiries;
    private readonly KitUpdater _updater;
    private readonly TrustRelay _relay;
    private readonly KitRenewal? _upstream;

    public SeedRenewal(
        SeedOptions options, StoreConnection store, SiteKit kit, SeedView view, BackgroundWork background, ILogger log,
        TimeProvider time)
    {
        void Report(string text, bool isWarning) => Log(log, text, isWarning);
        (_updater, _expiries) = (new KitUpdater(kit, time, Report), view.Expiries);
        _relay = new TrustRelay(_updater, time, (kind, name) => Ask(() => store.Store.Documents.Find(kind, name)),
            (kind, name, expected, body) => Ask(() => store.Store.Documents.TryReplace(kind, name, expected, body)));
        Endpoint = new RelayEndpoint(_relay, time);
        if (UpstreamKit.Open(options) is { } above)
        {
            SeedProxy? proxy = SeedProxy.Of(SeedProxy.Environment, Environment.GetEnvironmentVariable);
            _upstream = KitRenewal.Start(above, new RelayClient(options.Upstream, proxy, time), Report);
        }

        // Catch up before serving, so that nobody is admitted who was revoked while this seed node was off.
        Attempt(_relay.Refresh);

        // The kit has a timer of its own, so that a store that hangs delays no incoming revocation.
        _ = background.Add(RepeatAsync(StoreInterval, _relay.Refresh, background.Stopping));
        _ = background.Add(RepeatAsync(KitInterval, CheckKit, background.Stopping));
    }

    public RelayEndpoint Endpoint { get; }

    /// <summary>Installs a renewal that the kit carries, so that the start logs no expiry that needs no action.</summary>
    public static void Prepare(SiteKit kit, ILogger log) =>
        new KitUpdater(kit, TimeProvider.System, (text, isWarning) => Log(log, text, isWarning)).ApplyLocal();

    public void Dispose() => _upstream?.Dispose();

    private static void Log(ILogger log, string text, bool isWarning) =>
        log.Event(isWarning ? LogLevel.Warning : LogLevel.Information, isWarning ? "kit" : "kit-updated", text);

    /// <summary>Hides the store's address and errors, because callers can be anonymous.</summary>
    private static T Ask<T>(Func<T> query)
    {
        try
        {
            return query();
        }
        catch (Exception error) when (error is StoreException or IOException or ObjectDisposedException)
        {
            throw new WireException(Reasons.StoreUnavailable, "The seed node cannot reach its store.");
        }
    }

    private async Task RepeatAsync(TimeSpan interval, Action step, CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(interval);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            Attempt(step);
        }
    }

    private void CheckKit()
    {
        _updater.ApplyLocal();
        foreach (string warning in _expiries.Warnings(TimeProvider.System.GetUtcNow()))
        {
            _updater.Warn(warning);
        }
    }

    private void Attempt(Action step)
    {
        try
        {
            step();
        }
        catch (WireException error) when (error.Reason == Reasons.StoreUnavailable)
        {
            // Leader election reports the outage.
        }
        catch (Exception error)
        {
            _updater.Warn($"The published renewals and revocations cannot be read: {error.Message}");
        }
    }
}
