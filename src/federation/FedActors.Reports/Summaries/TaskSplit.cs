namespace FedActors.Reports.Summaries;

/// <summary>Divides the time of a site's tasks into training, which grows with the work, and a fixed delay.</summary>
internal sealed class TaskSplit
{
    // A difference of two measured times cannot show a smaller share of a task.
    private const double RemainderShareMin = 0.01;

    // Nodes round their times to this.
    private const double TrainingSecondsMin = 1e-4;

    private readonly SpeedPhase[] _phases;
    private readonly double _transferSeconds;

    /// <param name="transferSeconds">What the speeds of the site's link account for.</param>
    public TaskSplit(SiteEstimate site, double transferSeconds, MachineView view)
    {
        _transferSeconds = transferSeconds;
        _phases = [.. ListPhases(site).Select(phase => view == MachineView.Hidden ? phase with { TrainingShare = null } : phase)];
        SpeedPhase[] reported = Array.FindAll(_phases, phase => phase.TrainingShare is not null);
        if (reported is not [])
        {
            double sum = reported.Sum(phase => phase.Tasks * (phase.Seconds - transferSeconds - FindTrainingSeconds(phase)));
            DelaySeconds = Math.Max(0, sum / reported.Sum(phase => phase.Tasks));
        }
    }

    /// <summary>The mean time of a task that is neither training nor transfer; null without the node's own times.</summary>
    public double? DelaySeconds { get; }

    /// <summary>Returns when each speed began, and the training time of a full task at that speed.</summary>
    public (double From, double Seconds)[] ListFullTasks() =>
        Array.ConvertAll(_phases, phase => (phase.From, Math.Max(FindTrainingSeconds(phase), TrainingSecondsMin) / phase.Work));

    /// <summary>A site that has kept its speed is described by all of its timed tasks.</summary>
    private static IReadOnlyList<SpeedPhase> ListPhases(SiteEstimate site)
    {
        IReadOnlyList<SpeedPhase> phases = SpeedPhase.Settle(site.Phases);
        if (phases.Count > 1)
        {
            return phases;
        }

        var whole = new SpeedPhase(From: 0, site.TimedTasks, site.MeanSeconds, site.MeanWork)
        {
            TrainingShare = phases is [var only] ? only.TrainingShare : null,
        };
        return site.TimedTasks > 0 ? [whole] : [];
    }

    /// <summary>A phase without a report gets what the delay leaves, but no higher speed than the node has reported.</summary>
    private double FindTrainingSeconds(SpeedPhase phase)
    {
        if (phase.TrainingShare is { } share)
        {
            return share * phase.Seconds;
        }

        double? fastest = _phases.Min(other => other.TrainingShare * other.Seconds / other.Work);
        double least = fastest * phase.Work ?? RemainderShareMin * phase.Seconds;
        return Math.Max(least, phase.Seconds - _transferSeconds - (DelaySeconds ?? 0));
    }
}
