using System.Diagnostics;

namespace FedActors.Cli.Cluster;

/// <summary>Fetches the result of an analysis run.</summary>
internal static class ClusterResults
{
    // The longest seed node outage to tolerate. The limit allows enough time for a restart or a failover.
    private static readonly TimeSpan OutageMax = TimeSpan.FromMinutes(1), OutagePause = TimeSpan.FromMilliseconds(250);

    // The delay before reporting that the run is waiting.
    private static readonly TimeSpan QuietFor = TimeSpan.FromSeconds(2);

    /// <param name="run">The run's name, or null for the newest analysis run.</param>
    /// <param name="waits">Whether to wait for a run that has not ended.</param>
    /// <exception cref="ProblemException">The run has not produced a result.</exception>
    public static StoredStudy Fetch(ClusterConnection connection, string? run, bool waits, CancellationToken stop = default)
    {
        long began = Stopwatch.GetTimestamp(), answered = began;
        for (string? shown = null; ;)
        {
            stop.ThrowIfCancellationRequested();
            string state;
            try
            {
                StoredStudy study = connection.Ask(client => client.ResultAsync(run, waits, StoredStudyJson.Default.StoredStudy));
                return waits && study.Result.Partial is { } partial ? throw EndedEarly(study.Facts.Run, partial) : study;
            }
            catch (ProblemException error) when (waits && error.Problem.Reason == Reasons.NoResult)
            {
                (state, answered) = (error.Problem.Detail, Stopwatch.GetTimestamp());
            }
            catch (Exception error) when (waits && error is NoSeedException or ProblemException { Problem.Retryable: true }
                && Stopwatch.GetElapsedTime(answered) < OutageMax)
            {
                state = $"Retrying for up to {OutageMax.TotalSeconds:0} s: {error.Message}";
                Thread.Sleep(OutagePause);
            }

            if (state != shown && Stopwatch.GetElapsedTime(began) > QuietFor)
            {
                shown = state;
                Console.Error.WriteLine(Screen.Printable(state));
            }
        }
    }

    // Scripts rely on the exit code of --wait to learn whether the run finished.
    private static ProblemException EndedEarly(string run, PartialTrees partial) => new(new Problem(410, Reasons.RunEnded,
        $"Run {run} ended after {partial.Trees} of {partial.TreesMax} trees. `fedactors status --run {run}` shows "
        + $"why, and `fedactors results --run {run}` shows the partial result.", Retryable: false));
}
