namespace FedActors.Seed.Hosting;

/// <summary>
/// Loads and JIT-compiles the code that a run needs, and opens the store's connections, before the first run starts. The store
/// is not modified.
/// </summary>
internal static class WarmUp
{
    /// <summary>Starts the warm-up on a dedicated thread.</summary>
    /// <param name="dial">Connects to this seed node's own server.</param>
    public static Task Begin(SeedOptions options, FederationStore store, Func<Task> dial, ILogger log, CancellationToken stopping) =>
        Task.Factory.StartNew(() => Run(options, store, dial, log, stopping), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static void Run(SeedOptions options, FederationStore store, Func<Task> dial, ILogger log, CancellationToken stopping)
    {
        try
        {
            dial().GetAwaiter().GetResult();
        }
        catch (Exception error)
        {
            // Not an error: the advertised address may be reachable only from other machines.
            log.Event(LogLevel.Debug, "not-dialled", "this seed node cannot reach its own address, so it cannot warm up its "
                + $"network code; its first connection will be slightly slower: {error.Message}",
                ("reason", error.Message));
        }

        try
        {
            store.Rehearse(options.Federation.Run.RunId);
            if (store is PostgresStore)
            {
                TakeoverRehearsal.Run(options.State, stopping);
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
