namespace FedActors.Core.Pacing;

/// <summary>Consecutive tasks that a site did at a similar speed.</summary>
/// <param name="From">When the first one was sent, in seconds from the first round's start.</param>
/// <param name="Seconds">The mean duration of a task.</param>
/// <param name="Work">The mean share of its full task that the site did.</param>
internal sealed record SpeedPhase(double From, int Tasks, double Seconds, double Work)
{
    // Fewer tasks, or a smaller change of speed, can be chance.
    private const int TasksMin = 3;
    private const double ChangeMin = 2;

    private const int PhasesMax = 20;

    /// <summary>The share of a task's time that the node has reported as training; null if it has not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? TrainingShare { get; init; }

    private double FullSeconds => Seconds / Work;

    /// <summary>Returns the phases with one more task. Only the last phase can be too short to count.</summary>
    public static IReadOnlyList<SpeedPhase> Add(IReadOnlyList<SpeedPhase> phases, SpeedPhase task)
    {
        if (phases is [.., var open] && open.IsLike(task))
        {
            return [.. phases.SkipLast(1), open.Merge(task)];
        }

        IReadOnlyList<SpeedPhase> settled = Settle(phases);
        if (settled is [.., var last] && (last.IsLike(task) || settled.Count >= PhasesMax))
        {
            return [.. settled.SkipLast(1), last.Merge(task)];
        }

        return [.. settled, task];
    }

    /// <summary>Notes a node's latest tasks in the last phase, once that is long enough to contain them.</summary>
    public static IReadOnlyList<SpeedPhase> AddReport(IReadOnlyList<SpeedPhase> phases, IReadOnlyList<TaskTimes> tasks) =>
        phases is [.., { Tasks: >= TasksMin } last] && TaskTimes.FindTypical(tasks) is { TotalSeconds: > 0 } typical
            ? [.. phases.SkipLast(1), last with { TrainingShare = typical.TrainingSeconds / typical.TotalSeconds }]
            : phases;

    /// <summary>Adds a last phase that is too short to the one before it, or drops it if it is the only one.</summary>
    public static IReadOnlyList<SpeedPhase> Settle(IReadOnlyList<SpeedPhase> phases) => phases switch
    {
        [.., var before, { Tasks: < TasksMin } last] => [.. phases.SkipLast(2), before.Merge(last)],
        [{ Tasks: < TasksMin }] => [],
        _ => phases,
    };

    private bool IsLike(SpeedPhase other) =>
        Math.Max(FullSeconds, other.FullSeconds) <= ChangeMin * Math.Min(FullSeconds, other.FullSeconds);

    private SpeedPhase Merge(SpeedPhase later)
    {
        double share = (double)later.Tasks / (Tasks + later.Tasks);
        return this with
        {
            Tasks = Tasks + later.Tasks, Seconds = double.Lerp(Seconds, later.Seconds, share),
            Work = double.Lerp(Work, later.Work, share),
        };
    }
}
