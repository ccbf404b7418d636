namespace FedActors.Seed.Hosting;

/// <summary>
/// Loads and JIT-compiles the code that a takeover needs, and opens the store's connections, before the first run starts. The store
/// is not modified.
/// </summary>
/// <param name="rehearsal">Null to open only the connections.</param>
internal sealed class WarmUp(SeedServices seed, ILogger log, TakeoverRehearsal? rehearsal = null)
{
    public async Task RunAsync(CancellationToken stopping)
    {
        try
        {
            await BackgroundWork.OnOwnThread(() => seed.Store.Rehearse(seed.Options.Federation.Run.RunId));
            if (seed.Store is PostgresStore && rehearsal is not null)
            {
                await rehearsal.RunAsync(seed.Options.State, stopping);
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
