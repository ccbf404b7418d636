namespace FedActors.Seed.Hosting;

/// <summary>
/// Loads and JIT-compiles the code that a takeover needs, and opens the store's connections, before the first run starts. The store
/// is not modified.
/// </summary>
internal static class WarmUp
{
    public static async Task RunAsync(SeedOptions options, FederationStore store, ILogger log, CancellationToken stopping)
    {
        try
        {
            await BackgroundWork.OnOwnThread(() => store.Rehearse(options.Federation.Run.RunId));
            if (store is PostgresStore)
            {
                await TakeoverRehearsal.RunAsync(options.State, stopping);
            }

            log.Event(LogLevel.Information, "warmed-up", "this seed node can take over without delay: its code is compiled and "
                + "its connections are open");
        }
        catch (Exception error)
        {
            // A failed warm-up only makes the first failover slower.
            log.Event(stopping.IsCancellationRequested ? LogLevel.Debug : LogLevel.Warning, "not-warmed-up",
                "the warm-up failed, so a failover to this seed node will be slightly slower: "
                + $"{error.Message}", ("reason", error.Message));
        }
    }
}
