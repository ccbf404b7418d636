namespace FedActors.Seed.Page;

/// <summary>One entry in the dashboard's list of runs.</summary>
/// <param name="Phase">The phase of <see cref="RunStatus"/>, or <c>queued</c>.</param>
internal sealed record PageRun(
    string RunId, [property: JsonConverter(typeof(RecordConverters.Word<RunWish>))] RunWish Wish, RunPhase Phase,
    int Committed, int RoundsMax, bool IsFailing, bool IsConcurrent)
{
    /// <summary>Whether this is the queue's current run, which the dashboard shows by default.</summary>
    public bool IsCurrent { get; init; }

    /// <summary>The time at which the run was stored. Sent to operators only.</summary>
    public DateTimeOffset? CreatedAt { get; init; }

    /// <inheritdoc cref="RunLife.Outcome"/>
    [JsonConverter(typeof(RecordConverters.Word<RunOutcome>))]
    public RunOutcome? Outcome { get; init; }

    /// <inheritdoc cref="RunLife.Partial"/>
    public string? Partial { get; init; }

    public PageBadge Badge => PageBadge.Choose(this);

    public static PageRun Of(RunStatus run) =>
        new(run.RunId, run.Wish, run.Phase, run.Committed, run.RoundsMax, run.IsFailing,
            run.IsConcurrent) { Outcome = run.Outcome, Partial = run.Partial };
}
