namespace FedActors.Seed.Steps;

/// <summary>Measures the sites during a run's own rounds: who is in the model, and the timeline.</summary>
internal sealed class RunMeasurement
{
    private static readonly TimeSpan TimelineWaitMax = TimeSpan.FromSeconds(5);

    private readonly StepContext _run;
    private readonly ParticipationLog _warnings;
    private readonly SiteMeter _meter;
    private readonly LeaderTimeline _timeline;

    /// <param name="dimension">The number of values in each model and update; 0 if they vary, as queries do.</param>
    public RunMeasurement(StepContext run, int dimension)
    {
        RunOptions options = run.Options.Run;
        double CountBytes(UpdateCompression compression) => dimension * compression.BitsPerValue / 8;
        (_run, _warnings) = (run, new ParticipationLog(run));
        _meter = run.Progress.Meter = new SiteMeter(run.Name, run.Store, dimension, options.SelectsAll, run.Time)
        {
            Saved = _warnings.Check,
        };
        _timeline = run.Progress.Timeline = new LeaderTimeline(run.Name, run.Store, run.Lease.Epoch, run.Clock)
        {
            Bytes = (CountBytes(options.Download), CountBytes(options.Local.Compression)),
            Standstills = run.Standstills,
            Failed = error => run.Log.Event(
                LogLevel.Warning, "timeline", $"the timeline of run {run.Name} could not be stored: {error.Message}",
                ("run", run.Name)),
        };
    }

    public void Hear(Instant now, RunEvent happened)
    {
        Array.ForEach(_meter.Hear(now, happened), _warnings.Report);
        _timeline.Hear(now, happened);
    }

    /// <summary>Waits for the rounds to end, and stores the final measurements.</summary>
    public async Task<RunEnd> FollowAsync(Task<RunEnd> rounds, CancellationToken cancellation)
    {
        RunEnd end;
        try
        {
            end = await rounds;
        }
        finally
        {
            // Reports read the stored timeline as soon as the run has ended.
            await _timeline.SaveAsync(isFinal: true).WaitAsync(TimelineWaitMax, _run.Time, cancellation)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _meter.Saved = null;
        _meter.Save(isFinal: true);
        _warnings.End(_meter.Fleet, LifecycleState.Ended.Of(end.Reason).IsResumable);
        return end;
    }
}
