namespace FedActors.Seed.Leadership;

/// <summary>
/// Plays a run of a few rounds in this process and dials its own server before either is needed, so that a standby that takes over has the code at hand. Finding
/// it only then takes as long as the rest of the hand-over.
/// </summary>
internal static class WarmUp
{
    private const string Play = """
        name = warm-up, run { rounds = 40, cohort = 6, uploads-min = 1 }, data { source = none, centres = 6 }, model { kind = none, parameters = 64 }, threads = 1
        """;

    /// <summary>Begins it on a thread of its own; it takes some tenths of a second and changes nothing.</summary>
    public static void Begin(ILogger log, Func<Task> dial, Action read) => new Thread(() => Run(log, dial, read)) { IsBackground = true, Name = "warm-up" }.Start();

    private static void Run(ILogger log, Func<Task> dial, Action read)
    {
        try
        {
            dial().GetAwaiter().GetResult();
        }
        catch (Exception error)
        {
            // An address that only others can reach is no fault.
            log.Event(LogLevel.Debug, "not-dialled", $"this seed does not reach its own address; the first node that it lets in waits a moment longer: {error.Message}", ("reason", error.Message));
        }

        try
        {
            read();
            FederationOptions options = FederationReader.ReadText(Play, "warm-up");
            InProcessFederation.Run(options, FederatedTaskFactory.Create(options), new MemoryJournal(), new MemoryModelStore(), new RunLog(() => 0), CancellationToken.None);
            log.Event(LogLevel.Information, "warmed-up", "this seed can take over without delay: its code is compiled and its connections are open");
        }
        catch (ObjectDisposedException)
        {
            // The seed stops already.
        }
        catch (Exception error)
        {
            // The seed does without: its first take-over is slower, and nothing else is lost.
            log.Event(LogLevel.Warning, "not-warmed-up", $"the warm-up failed; a take-over by this seed takes a moment longer: {error.Message}", ("reason", error.Message));
        }
    }
}
