namespace FedActors.Core.Training;

/// <summary>
/// Estimates each site's speed from its past tasks, and gives a slow site only as many steps as it can finish before the
/// deadline, allowing for transfers. If even one step takes too long, the batch size is reduced. A site's reported link speed
/// and step count are used only to split the duration that the aggregator measured into transfer and training time, so a false
/// report affects only that site's tasks.
/// </summary>
/// <remarks>
/// This implements the "partial work" of T. Li et al., "Federated optimization in heterogeneous networks" (FedProx), MLSys
/// 2020, section 3. The update's weight is still its example count. If no link speed was measured, the estimated training time
/// includes transfers, but task durations still converge to the target.
/// </remarks>
internal sealed class TaskSizer(RunOptions options)
{
    // The true duration of an overdue task is unknown, so it is estimated as twice the time allowed.
    private const double OverdueFactor = 2;

    // Keep the previous task size if the new size differs by at most this fraction, so that finished or running work can be
    // reused for the next task.
    private const double SameShare = 0.2;

    // The minimum fraction of a task's time that is attributed to training, regardless of the link speed that the site reports.
    private const double TrainingShareMin = 0.1;

    private readonly Dictionary<ClientId, Pace> _paces = [];

    public bool IsOn { get; set; } = IsWanted(options);

    public static bool IsWanted(RunOptions run) =>
        run is { TaskSizing.Enabled: true, Local.GradientOnly: false, IsAutoPaced: false };

    /// <summary>Restores the task sizes of the last committed round.</summary>
    public void Recall(RoundRecord last)
    {
        foreach (SizedSlot sized in last.Sized)
        {
            _paces[last.Cohort[sized.Slot]] = new Pace(0, new Size(sized.StepsMax, sized.BatchSize ?? options.Local.BatchSize), last.Round);
        }
    }

    /// <summary>Records how long each site took in an attempt that has ended.</summary>
    public void Learn(RoundPlan plan, IEnumerable<SlotTime> times)
    {
        if (!IsOn)
        {
            return;
        }

        foreach (SlotTime time in times)
        {
            PlannedSlot slot = plan.Slots[time.Slot];
            LocalTraining local = plan.LocalOf(time.Slot);
            var size = new Size(StepsDone(plan, slot, local, time), local.BatchSize);
            double taken = Math.Max(time.Taken.TotalSeconds, 1e-6);
            double training = Math.Max(taken - (slot.Budget?.LinkSeconds ?? 0), TrainingShareMin * taken);
            double perExample = training / ((double)size.Steps * Examples(size.Batch, slot.ExamplesMax));
            double known = _paces.GetValueOrDefault(slot.Client).SecondsPerExample;
            _paces[slot.Client] =
                time.IsCounted ? new Pace(known == 0 ? perExample : (known + perExample) / 2, size, plan.Round)
                : time.IsOverdue ? new Pace(Math.Max(known, OverdueFactor * perExample), default, plan.Round)
                : new Pace(Math.Max(known, perExample), default, plan.Round);
        }
    }

    /// <summary>
    /// Returns the client's training time limit, which reserves time for the upload; null if task sizing is disabled.
    /// </summary>
    public SlotBudget? BudgetOf(Capabilities? node, Instant now, TimeSpan deadline, RoundEncoding? last = null)
    {
        if (!IsOn)
        {
            return null;
        }

        (double down, double up) = options.TransferSeconds(node, last);
        double until = Math.Max(0, (options.TaskSizing.Target * deadline.TotalSeconds) - up);
        return new SlotBudget(now + TimeSpan.FromSeconds(until), Math.Min(up + down, deadline.TotalSeconds));
    }

    /// <summary>Returns the client's reduced training settings, or null if it gets the full task.</summary>
    public LocalTraining? LocalOf(ClientId client, long examples, RoundNumber round, TimeSpan deadline, double linkSeconds = 0)
    {
        if (!IsOn || !_paces.TryGetValue(client, out Pace pace))
        {
            return null;
        }

        var full = new Size(options.Local.StepsOn(examples), options.Local.BatchSize);
        bool isKnown = pace.Size.Steps > 0;
        Size size = pace.SecondsPerExample == 0 || (isKnown && pace.Round == round)
            ? pace.Size
            : Fresh(pace, full, examples, (options.TaskSizing.Target * deadline.TotalSeconds) - linkSeconds);
        return size.Steps >= full.Steps && size.Batch == full.Batch ? null : options.Local with { StepsMax = size.Steps, BatchSize = size.Batch };
    }

    private Size Fresh(Pace pace, Size full, long examples, double seconds)
    {
        int stepsMin = Math.Min(options.TaskSizing.StepsMin, full.Steps);
        long batch = Examples(full.Batch, examples);
        double inTime = Math.Max(0, seconds) / (pace.SecondsPerExample * batch);
        if (inTime < stepsMin)
        {
            return new Size(stepsMin, (int)Math.Clamp(batch * inTime / stepsMin, 1, batch));
        }

        int steps = inTime >= full.Steps ? full.Steps : (int)inTime;
        bool isMuchTheSame = pace.Size.Steps > 0 && pace.Size.Batch == full.Batch && Math.Abs(steps - pace.Size.Steps) <= SameShare * pace.Size.Steps;
        return full with { Steps = isMuchTheSame ? Math.Min(pace.Size.Steps, full.Steps) : steps };
    }

    /// <summary>
    /// Returns the number of steps that the site completed: the number requested or, if the site ran out of time, the number
    /// that it reported.
    /// </summary>
    private static int StepsDone(RoundPlan plan, PlannedSlot slot, LocalTraining local, SlotTime time)
    {
        int asked = local.StepsOn(slot.ExamplesMax);
        bool isCutShort = time.IsCounted && time.Steps > 0 && slot.Budget is { } budget && plan.StartedAt + time.Taken >= budget.TrainUntil;
        return isCutShort ? Math.Min(time.Steps, asked) : asked;
    }

    private static long Examples(int batch, long examples) => Math.Clamp(batch == 0 ? examples : batch, 1, Math.Max(1, examples));

    /// <summary>The amount of work in a task.</summary>
    /// <param name="Steps">The number of optimiser steps; 0 if the last task was too large.</param>
    /// <param name="Batch">The batch size; 0 for all examples.</param>
    private readonly record struct Size(int Steps, int Batch);

    /// <summary>A client's observed speed.</summary>
    /// <param name="SecondsPerExample">The client's training time per example; 0 if not yet observed.</param>
    /// <param name="Size">The size of the client's last completed task.</param>
    private readonly record struct Pace(double SecondsPerExample, Size Size, RoundNumber Round);
}
