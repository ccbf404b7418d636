namespace FedActors.Core.Rounds;

/// <summary>How a region's round closes: its sum goes to the parent run, and the model that the parent asks for next is its result.</summary>
internal static class HandUpSteps
{
    /// <summary>Whether the round's sum still has to go to a parent run.</summary>
    public static bool IsDue(RoundPlan plan) => plan is { TaskAbove: not null, ModelAbove: null };

    public static RoundEffect EffectOf(RoundMachine round)
    {
        RoundRecord record = round.RecordOf(new CloseResult(default, default, 0, Evaluation: null));
        var closed = new ClosedRound(record, round.Receipts.Collected);
        return new RoundEffect.HandUp(round.Plan, RoundRecordFactory.NoteOf(round.Plan, round.Slots), closed);
    }

    public static void Step(RoundMachine round, RoundInput input)
    {
        switch (input)
        {
            case RoundInput.HandedUp { Outcome: not CommitOutcome.Committed } up when round.Phase == RoundPhase.Closing:
                round.OnNotStored(up.Outcome);
                break;
            case RoundInput.HandedUp: round.Report(new RunEvent.WaitingForAbove(round.Plan.Round)); break;
            case RoundInput.NextGiven next:
                Invariant.Require(round.Phase == RoundPhase.Closing);
                round.Plan = round.Plan with { ModelAbove = next.Model };
                round.MakeModel();
                break;
        }
    }
}
