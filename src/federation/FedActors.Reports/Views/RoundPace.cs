namespace FedActors.Reports.Views;

/// <summary>How long a run's latest rounds have taken, and how long it has waited between them.</summary>
internal sealed record RoundPace
{
    private const int RoundsMax = 50;

    private (double Seconds, double Wait)[] Rounds { get; init; } = [];

    private Instant? ClosedAt { get; init; }

    /// <summary>The mean time from one commit to the next; null before the first.</summary>
    /// <remarks>The longest wait is left out, because a pause or a change of leader will not recur.</remarks>
    public double? Seconds => Rounds is [] ? null
        : (Rounds.Sum(round => round.Seconds + round.Wait) - Rounds.Max(round => round.Wait)) / Rounds.Length;

    /// <summary>Leaves a standstill of the seed node out of the next wait.</summary>
    public RoundPace Postpone(TimeSpan delay) => this with { ClosedAt = ClosedAt + delay };

    public RoundPace Add(RoundRecord record)
    {
        // A region records the rounds that its parent has completed without it.
        if (record is { Cohort: [], Accepted: [] })
        {
            return this with { ClosedAt = record.ClosedAt };
        }

        double wait = Math.Max(0, (record.StartedAt - (ClosedAt ?? record.StartedAt)).TotalSeconds);
        return new RoundPace
        {
            Rounds = [.. Rounds.TakeLast(RoundsMax - 1), ((record.ClosedAt - record.StartedAt).TotalSeconds, wait)],
            ClosedAt = record.ClosedAt,
        };
    }
}
