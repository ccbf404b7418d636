using System.Diagnostics;

namespace FedActors.Cli.Cluster;

/// <summary>Waits for runs and fetches their results.</summary>
internal static class ClusterResults
{
    // The longest seed node outage to tolerate. The limit allows enough time for a restart or a failover.
    private static readonly TimeSpan OutageMax = TimeSpan.FromMinutes(1), OutagePause = TimeSpan.FromMilliseconds(250);

    // The delay before reporting that the run is waiting.
    private static readonly TimeSpan QuietFor = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan ScoresPause = TimeSpan.FromMilliseconds(100);

    /// <param name="run">The run's name, or null for the newest analysis run.</param>
    /// <param name="waits">Whether to wait for a run that has not ended.</param>
    /// <exception cref="ProblemException">The run has not produced a result.</exception>
    public static StoredStudy Fetch(ClusterConnection connection, string? run, bool waits, CancellationToken stop = default)
    {
        StoredStudy Ask() => connection.Ask(client => client.ResultAsync(run, waits, StoredStudyJson.Default.StoredStudy));
        StoredStudy study = waits ? Poll<StoredStudy>(() => (Ask(), null), stop) : Ask();
        return waits && study is { Result.Partial: { } partial, Facts.Partial: null }
            ? throw EndedEarly(study.Facts.Run, partial) : study;
    }

    /// <summary>Waits until a run has ended, and prints whom it waits for.</summary>
    /// <exception cref="RunEndedException">The run has neither finished nor a partial result.</exception>
    /// <param name="advice">A line to print after the first report of a wait.</param>
    public static RunStatus AwaitEnd(ClusterConnection connection, string run, string? advice = null)
    {
        RunStatus ended = Poll(() =>
        {
            RunStatus status = connection.Ask(client => client.NextStatusAsync(run));

            // A seed node of an earlier release answers at once.
            Thread.Sleep(status.Lifecycle is null ? OutagePause : TimeSpan.Zero);
            bool isStalled = status.Detail is not null
                && (status.Lifecycle != LifecycleKind.Running || status.IsFailing || status.Phase == RunPhase.Collecting);
            return (status.Phase == RunPhase.Ended ? status : null,
                isStalled ? $"run {run}: {RunText.Explain(status, status.Detail!, status.Next)}" : null);
        }, CancellationToken.None, advice);
        return ended is { Outcome: RunOutcome.Finished } or { Partial: not null } or { Outcome: null, IsFailing: false, Wish: not RunWish.Stop }
            ? ended : throw new RunEndedException(ended);
    }

    /// <summary>Waits until the sites have scored an ended run's model, as far as they will.</summary>
    public static CentresSummary AwaitScores(
        ClusterConnection connection, string run, CancellationToken stop = default) => Poll(() =>
    {
        CentresSummary scores = connection.Ask(client => client.CentresAsync(run));
        bool isDone = !scores.IsScoring || stop.WaitHandle.WaitOne(ScoresPause);
        return (isDone ? scores : null, (string?)$"run {run} is waiting for its sites to score the model on their test rows");
    }, CancellationToken.None);

    private static T Poll<T>(Func<(T? Result, string? State)> ask, CancellationToken stop, string? advice = null)
        where T : class
    {
        long began = Stopwatch.GetTimestamp(), answered = began;
        for (string? shown = null; ;)
        {
            stop.ThrowIfCancellationRequested();
            string? state;
            try
            {
                ((T? result, state), answered) = (ask(), Stopwatch.GetTimestamp());
                if (result is not null)
                {
                    return result;
                }
            }
            catch (ProblemException error) when (error.Problem.Reason == Reasons.NoResult)
            {
                (state, answered) = (error.Problem.Detail, Stopwatch.GetTimestamp());
            }
            catch (Exception error) when (error is NoSeedException or ProblemException { Problem.Retryable: true }
                && Stopwatch.GetElapsedTime(answered) < OutageMax)
            {
                state = $"Retrying for up to {OutageMax.TotalSeconds:0} s: {error.Message}";
                Thread.Sleep(OutagePause);
            }

            if (state is not null && state != shown && Stopwatch.GetElapsedTime(began) > QuietFor)
            {
                Console.Error.WriteLine(Screen.Printable(shown is null && advice is not null ? $"{state}\n{advice}" : state));
                shown = state;
            }
        }
    }

    // Scripts rely on the exit code of --wait to learn whether the run finished.
    private static ProblemException EndedEarly(string run, PartialTrees partial) => new(new Problem(410, Reasons.RunEnded,
        $"Run {run} ended after {partial.Trees} of {partial.TreesMax} trees. `fedactors status --run {run}` shows "
        + $"why, and `fedactors results --run {run}` shows the partial result.", Retryable: false));
}
