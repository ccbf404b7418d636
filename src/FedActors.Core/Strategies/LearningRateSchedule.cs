namespace FedActors.Core.Strategies;

/// <summary>How the server's learning rate changes from round to round.</summary>
/// <param name="Rounds">
/// For step and exponential schedules, the number of rounds over which the rate is multiplied by <paramref name="Factor"/>. For
/// cosine and linear schedules, the number of rounds until the rate reaches that fraction of its full value.
/// </param>
/// <param name="WarmUp">The number of initial rounds in which the rate rises linearly to its full value.</param>
internal sealed record LearningRateSchedule(ScheduleKind Kind, int Rounds, double Factor, int WarmUp)
{
    public static LearningRateSchedule Constant { get; } = new(ScheduleKind.Constant, 1, 1, 0);

    /// <summary>
    /// Resolves the schedule for a run with the given number of rounds. <see cref="ScheduleKind.Settle"/> depends on that
    /// number.
    /// </summary>
    public LearningRateSchedule Over(int rounds) => Kind == ScheduleKind.Settle ? this with { Kind = ScheduleKind.Cosine, Rounds = Math.Max(1, rounds - WarmUp - 1), Factor = 0.02 } : this;

    public double At(int round)
    {
        double rise = round <= WarmUp ? (double)round / (WarmUp + 1) : 1;
        int done = Math.Max(0, round - 1 - WarmUp);
        double part = Math.Min(1, (double)done / Rounds);
        return rise * Kind switch
        {
            ScheduleKind.Step => Math.Pow(Factor, done / Rounds),
            ScheduleKind.Exponential => Math.Pow(Factor, (double)done / Rounds),
            ScheduleKind.Linear => 1 - ((1 - Factor) * part),
            ScheduleKind.Cosine => Factor + ((1 - Factor) * (1 + Math.Cos(Math.PI * part)) / 2),
            _ => 1,
        };
    }
}

internal enum ScheduleKind
{
    Constant,

    /// <summary>The rate is multiplied by the decay factor at fixed intervals.</summary>
    Step,

    /// <summary>The rate decays by the same fraction in every round.</summary>
    Exponential,

    /// <summary>The rate decays linearly and then stays constant.</summary>
    Linear,

    /// <summary>The rate follows a cosine decay and then stays constant.</summary>
    Cosine,

    /// <summary>
    /// The rate follows a cosine decay that reaches 1/50 of the full rate in the run's last round, so that the noise of
    /// individual batches averages out in the final model.
    /// </summary>
    Settle,
}
