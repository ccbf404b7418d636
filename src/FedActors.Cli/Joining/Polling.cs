namespace FedActors.Cli.Joining;

internal static class Polling
{
    private const int AttemptsBeforeNotice = 5, AttemptsPerNotice = 600;

    /// <summary>Repeats a step every second, also through outages of the seed nodes, and says what it waits for.</summary>
    public static void Until(Func<Task<bool>> step, DateTimeOffset end, Func<string> waitingFor)
    {
        string? outage = null;
        for (int attempt = 0; ; attempt++)
        {
            try
            {
                if (step().GetAwaiter().GetResult())
                {
                    return;
                }

                outage = null;
            }
            catch (Exception error) when (Reply.Classify(error) is ReplyKind.Retryable && DateTimeOffset.UtcNow < end)
            {
                ErrorLine.Warn(outage is null ? [$"{error.Message} Trying again."] : []);
                outage = error.Message;
            }

            if (attempt % AttemptsPerNotice == AttemptsBeforeNotice)
            {
                Console.Error.WriteLine($"Waiting until {end:u} for {waitingFor()}. After Ctrl-C, the same command resumes.");
            }

            Thread.Sleep(TimeSpan.FromSeconds(1));
        }
    }
}
