namespace FedActors.Reports.Summaries;

/// <summary>A timeline bar: one site's task in one attempt at a round.</summary>
/// <param name="StartedSeconds">The time at which the task was sent, in seconds of run time.</param>
/// <param name="EndedSeconds">The time at which the task ended, in seconds of run time.</param>
/// <param name="Outcome">Counted, straggler, dropped out, declined or refused.</param>
/// <param name="Detail">The reason for the outcome, if any.</param>
internal sealed record TimelineBar(
    int Round, int Attempt, int Slot, int Client, double StartedSeconds, double EndedSeconds, SlotOutcome Outcome, string? Detail);
