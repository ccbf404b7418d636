namespace FedActors.Reports.Summaries;

/// <summary>A timeline bar: one site's task in one attempt at a round.</summary>
/// <param name="StartedSeconds">The time at which the task was sent, in seconds since the run began.</param>
/// <param name="EndedSeconds">The time at which the task ended, in seconds since the run began.</param>
/// <param name="Outcome">The task's outcome: counted, straggler, dropped out, declined or refused.</param>
/// <param name="Detail">The reason for the outcome, if any.</param>
internal sealed record TimelineBar(
    int Round, int Attempt, int Slot, int Client, double StartedSeconds, double EndedSeconds, SlotOutcome Outcome, string? Detail);
