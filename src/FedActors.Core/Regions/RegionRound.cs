namespace FedActors.Core.Regions;

/// <summary>
/// Ends a region's round: the round's sum is sent to the parent run, and the next model from the parent becomes the round's
/// result.
/// </summary>
/// <param name="Task">The parent run's task; null for a round that the region missed.</param>
internal sealed record RegionRound(RegionTask? Task) : IRoundEnding
{
    /// <summary>The digest of the parent run's resulting model for this round; null until it is known.</summary>
    public Sha256Digest? NextModel { get; init; }

    public ClosedRound? Closed { get; init; }

    public static RegionRound Of(RoundPlan plan) => (RegionRound)plan.Ending!;

    public RoundEffect Close(RoundMachine round)
    {
        if (NextModel is not null)
        {
            return new RoundEffect.Close(round.Plan);
        }

        RoundRecord record = round.RecordOf(new CloseResult(default, default, 0, Evaluation: null));
        return new RegionEffect.HandUp(
            round.Plan, NoteOf(round.Plan, round.Slots), new ClosedRound(record, round.Receipts.Collected));
    }

    public void Step(RoundMachine round, RoundInput.ForEnding input)
    {
        switch (input)
        {
            case RoundInput.HandedUp { Outcome: not CommitOutcome.Committed } up when round.Phase == RoundPhase.Closing:
                round.OnNotStored(up.Outcome);
                break;
            case RoundInput.HandedUp: round.Report(new RunEvent.WaitingForAbove(round.Plan.Round)); break;
            case RoundInput.NextGiven next:
                Invariant.Require(round.Phase == RoundPhase.Closing);
                round.Plan = round.Plan with { Ending = this with { NextModel = next.Model } };
                round.MakeModel();
                break;
        }
    }

    /// <summary>
    /// Combines the update metadata of the region's sites into one note. The digest, count and weight are filled in later from
    /// the sum of the updates.
    /// </summary>
    private static UpdateNote NoteOf(RoundPlan plan, RoundSlots slots)
    {
        UpdateNote[] notes = [.. slots.Where(outcome => outcome == SlotOutcome.Counted).Select(slot => slots.NoteOf(slot)!)];
        RoundMetrics metrics = RoundMeans.Of(plan.Masked is null ? notes : [], new CloseResult(default, default, 0, null));
        return new UpdateNote(
            default, notes.Sum(note => note.Examples), notes.Max(note => note.Steps),
            metrics.TrainLoss, metrics.LocalLoss, metrics.LocalAccuracy,
            plan.Local.TellWithinClip ? 2 * notes.Count(note => note.WithinClip == true) >= notes.Length : null)
        {
            Metrics = plan.Masked is null && NamedMetrics.Pool(notes.Select(note => note.Metrics), out _) is var pooled
                && NamedMetrics.Validate(pooled) is null ? pooled : null,
            Limit = notes.MaxBy(note => note.Limit?.Layers ?? LayerSums.All)!.Limit?.KeepLayers(),
            HasMetricProblem = notes.Any(note => note.HasMetricProblem),
        };
    }
}
