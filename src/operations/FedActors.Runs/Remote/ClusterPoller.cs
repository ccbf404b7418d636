using System.Diagnostics;

namespace FedActors.Runs.Remote;

/// <summary>Repeats a request until it has a result, also across a failover, and reports what it waits for.</summary>
internal sealed class ClusterPoller(MessageSink messages)
{
    public static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);

    /// <summary>The longest seed node outage to tolerate. The limit allows enough time for a restart or a failover.</summary>
    public static readonly TimeSpan OutageMax = TimeSpan.FromMinutes(1);

    // The delay before reporting that the run is waiting.
    private static readonly TimeSpan QuietFor = TimeSpan.FromSeconds(2);

    private readonly long _began = Stopwatch.GetTimestamp();
    private string? _reported;

    /// <summary>A line to add to the first report of a wait.</summary>
    public string? Advice { get; init; }

    /// <summary>How long retryable failures may follow each other.</summary>
    public TimeSpan Patience { get; init; } = OutageMax;

    /// <param name="ask">Returns the result, or null to be called again.</param>
    public T Poll<T>(Func<T?> ask, CancellationToken cancellation)
        where T : class
    {
        long answered = _began;
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            try
            {
                if (ask() is { } result)
                {
                    return result;
                }

                answered = Stopwatch.GetTimestamp();
            }
            catch (ProblemException error) when (error.Problem.Reason == Reasons.NoResult)
            {
                answered = Stopwatch.GetTimestamp();
                ReportWait(error.Problem.Detail);
            }
            catch (Exception error) when (MayRetry(error, answered))
            {
                Pause(error, cancellation);
            }
        }
    }

    /// <summary>Repeats a request while it fails in a way that may pass.</summary>
    /// <param name="isFinal">Whether such a failure must be reported at once all the same.</param>
    public T Retry<T>(Func<T> ask, Func<Exception, bool> isFinal, CancellationToken cancellation)
    {
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            try
            {
                return ask();
            }
            catch (Exception error) when (MayRetry(error, _began) && !isFinal(error))
            {
                Pause(error, cancellation);
            }
        }
    }

    /// <summary>Reports the cause of the wait, unless the wait is still short or the cause is unchanged.</summary>
    public void ReportWait(string cause)
    {
        if (cause == _reported || Stopwatch.GetElapsedTime(_began) <= QuietFor)
        {
            return;
        }

        messages.ReportStatus(_reported is null && Advice is not null ? $"{cause}\n{Advice}" : cause);
        _reported = cause;
    }

    private bool MayRetry(Exception error, long since) =>
        Reply.Classify(error) is ReplyKind.Retryable && Stopwatch.GetElapsedTime(since) + Reply.ReadRetryAfter(error) < Patience;

    private void Pause(Exception error, CancellationToken cancellation)
    {
        cancellation.WaitHandle.WaitOne(RetryPause + Reply.ReadRetryAfter(error));
        ReportWait($"Retrying for up to {Patience.TotalSeconds:0} s: {error.Message}");
    }
}
