namespace FedActors.Core.Pacing;

/// <summary>Where the time of one task went, by its node's clock. The parts do not overlap.</summary>
/// <param name="WaitingSeconds">
/// The wait for a core or a training slot. Null if the system does not measure it, so that it is part of the training.
/// </param>
/// <param name="TransferSeconds">The download and the upload.</param>
/// <param name="ReplySeconds">The wait for the seed node's answer, which includes sending a small update.</param>
internal sealed record TaskTimes(double TrainingSeconds, double? WaitingSeconds, double TransferSeconds, double ReplySeconds)
{
    /// <summary>The speed while the node had its cores; null if the task is unfinished or the site withholds its counts.</summary>
    public double? ExamplesPerSecond { get; init; }

    [JsonIgnore]
    public double TotalSeconds => TrainingSeconds + (WaitingSeconds ?? 0) + TransferSeconds + ReplySeconds;

    /// <summary>Returns the lower median of each part; null if there are no tasks.</summary>
    public static TaskTimes? FindTypical(IReadOnlyList<TaskTimes> tasks)
    {
        double? FindMedian(Func<TaskTimes, double?> part) =>
            tasks.Select(part).OfType<double>().Order().ToArray() is [_, ..] values ? values[(values.Length - 1) / 2] : null;
        return FindMedian(task => task.TrainingSeconds) is not { } training ? null : new TaskTimes(
            training, FindMedian(task => task.WaitingSeconds), FindMedian(task => task.TransferSeconds) ?? 0,
            FindMedian(task => task.ReplySeconds) ?? 0)
        {
            ExamplesPerSecond = FindMedian(task => task.ExamplesPerSecond),
        };
    }
}

/// <summary>Why a site is slow. The values are stored.</summary>
internal enum SlowCause
{
    Unknown,
    Training,
    Link,

    /// <summary>Other processes or runs compete for the node's cores.</summary>
    BusyMachine,

    /// <summary>Its training or a busy machine. The node cannot tell them apart, or the reader may not know.</summary>
    Computing,
}
