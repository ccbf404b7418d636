namespace FedActors.Reports.Summaries;

/// <summary>A timeline bar: one site's task in one attempt at a round.</summary>
/// <param name="StartedSeconds">The time at which the task was sent, in seconds since the run began.</param>
/// <param name="EndedSeconds">The time at which the task ended, in seconds since the run began.</param>
/// <param name="Outcome">The task's outcome: counted, straggler, dropped out, declined or refused.</param>
/// <param name="Detail">The reason for the outcome, if any.</param>
internal sealed record TimelineBar(
    int Round, int Attempt, int Slot, int Client, double StartedSeconds, double EndedSeconds, SlotOutcome Outcome, string? Detail)
{
    /// <summary>Why the task missed its deadline, if it did.</summary>
    public IncidentKind Overdue { get; init; }

    /// <inheritdoc cref="TaskFacts.IsCalledOff"/>
    public bool IsCalledOff { get; init; }

    /// <summary>The outcome in data files.</summary>
    public string Key => (IsCalledOff, Overdue) switch
    {
        (true, _) => "called-off",
        (_, IncidentKind.Dropout) => OutcomeText.Key(SlotOutcome.DroppedOut),
        (_, IncidentKind.Silent) => SiteEvents.Name(Overdue),
        _ => OutcomeText.Key(Outcome),
    };
}
