using FedActors.Network.Joining;

namespace FedActors.Seed.Hosting;

/// <summary>Hosts a seed node's relay, and keeps its own kit and a region's upstream kit up to date.</summary>
internal sealed class SeedRenewal : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly PeriodicTimer _timer = new(Interval);
    private readonly KitUpdater _updater;
    private readonly TrustRelay _relay;
    private readonly KitRenewal? _upstream;

    public SeedRenewal(SeedOptions options, StoreConnection store, SiteKit kit, ILogger log)
    {
        void Report(string text, bool isWarning) =>
            log.Event(isWarning ? LogLevel.Warning : LogLevel.Information, isWarning ? "kit" : "kit-updated", text);
        TimeProvider time = TimeProvider.System;
        _updater = new KitUpdater(kit, time, Report);
        _relay = new TrustRelay(_updater, time, (kind, name) => Ask(() => store.Store.Documents.Find(kind, name)),
            (kind, name, expected, body) => Ask(() => store.Store.Documents.TryReplace(kind, name, expected, body)));
        Endpoint = new RelayEndpoint(_relay, time);
        if (UpstreamKit.Open(options) is { } above)
        {
            SeedProxy? proxy = SeedProxy.Of(SeedProxy.Environment, Environment.GetEnvironmentVariable);
            _upstream = KitRenewal.Start(above, new RelayClient(options.Upstream, proxy, time), Report);
        }

        // Catch up before serving, so that nobody is admitted who was revoked while this seed node was off.
        Refresh();
        _ = RepeatAsync();
    }

    public RelayEndpoint Endpoint { get; }

    public void Dispose()
    {
        _timer.Dispose();
        _upstream?.Dispose();
    }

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

    private async Task RepeatAsync()
    {
        while (await _timer.WaitForNextTickAsync())
        {
            Refresh();
        }
    }

    private void Refresh()
    {
        try
        {
            _relay.Refresh();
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
