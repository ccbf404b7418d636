using System.Diagnostics;

namespace FedActors.Cli.Cluster;

/// <summary>Fetches the result of a run of analyses.</summary>
internal static class ClusterResults
{
    // A change of leader, or a seed's restart, takes less than this.
    private static readonly TimeSpan OutageMax = TimeSpan.FromMinutes(1), OutagePause = TimeSpan.FromMilliseconds(250);

    // What a run waits for is shown only if it lasts.
    private static readonly TimeSpan QuietFor = TimeSpan.FromSeconds(2);

    /// <param name="run">Null for the newest run of analyses.</param>
    /// <param name="waits">Whether to wait for a run that has not ended.</param>
    /// <exception cref="ProblemException">The run has no result, or none yet.</exception>
    public static StoredStudy Fetch(ClusterConnection connection, string? run, bool waits)
    {
        long began = Stopwatch.GetTimestamp();
        long? answered = null;
        for (string? shown = null; ;)
        {
            try
            {
                return connection.Ask(client => client.ResultAsync(run, waits, StoredStudyJson.Default.StoredStudy));
            }
            catch (ProblemException error) when (waits && error.Problem.Reason == Reasons.NoResult)
            {
                answered = Stopwatch.GetTimestamp();
                if (error.Problem.Detail != shown && Stopwatch.GetElapsedTime(began) > QuietFor)
                {
                    shown = error.Problem.Detail;
                    Console.Error.WriteLine(Screen.Printable(shown));
                }
            }
            catch (Exception error) when (error is NoSeedException or ProblemException { Problem.Retryable: true }
                && answered is { } last && Stopwatch.GetElapsedTime(last) < OutageMax)
            {
                Thread.Sleep(OutagePause);
            }
        }
    }
}
