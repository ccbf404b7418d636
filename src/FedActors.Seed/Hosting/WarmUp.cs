namespace FedActors.Seed.Hosting;

/// <summary>Loads and compiles the code of a run, and opens the store's connections, before this seed needs them. It changes nothing.</summary>
internal static class WarmUp
{
    private const string Play = """
        name = warm-up, run { rounds = 3, cohort = 6, uploads-min = 1 }, data { source = none, centres = 6 }, model { kind = none, parameters = 64 }, threads = 1
        """;

    /// <summary>Starts it on a thread of its own.</summary>
    /// <param name="dial">Connects to this seed's own server.</param>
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
            // An address that only others can reach is no fault.
            log.Event(LogLevel.Debug, "not-dialled", $"this seed does not reach its own address; its first node waits a moment longer: {error.Message}",
                ("reason", error.Message));
        }

        try
        {
            store.Rehearse(options.Federation.Run.RunId);
            if (store is PostgresStore)
            {
                TakeoverRehearsal.Run(options.State, stopping);
            }
            else
            {
                // No other seed shares this store, so only the first round gains.
                InProcessFederation.Rehearse(Play, stopping);
            }

            log.Event(LogLevel.Information, "warmed-up", "this seed can take over without delay: its code is compiled and its connections are open");
        }
        catch (Exception error)
        {
            // Its first take-over is slower, and nothing else is lost.
            log.Event(stopping.IsCancellationRequested ? LogLevel.Debug : LogLevel.Warning, "not-warmed-up",
                $"the warm-up failed; a take-over by this seed takes a moment longer: {error.Message}", ("reason", error.Message));
        }
    }
}
