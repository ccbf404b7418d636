using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Rounds;
using FedActors.Core.SecureAggregation;
using FedActors.Security.Sums;

namespace FedActors.Core.Tests.Rounds;

/// <summary>Drives the aggregator's state machine through the stages of secure aggregation, with placeholder messages.</summary>
internal static class MaskedSteps
{
    /// <summary>The whole cohort answers a stage.</summary>
    public static void All(RunDriver run, SecAggStage stage)
    {
        for (int slot = 0, slots = run.Cohort.Length; slot < slots; slot++)
        {
            Answer(run, slot, stage);
        }
    }

    public static void Answer(RunDriver run, int slot, SecAggStage stage)
    {
        Reply(run, slot, stage);
        run.Step(Taken(run, slot, stage));
    }

    public static RunDriver Reply(RunDriver run, int slot, SecAggStage stage) =>
        run.Says(run.Cohort[slot], new AggregatorMessage.Secured(run.Plan.KeyOf(slot), Some(stage)));

    public static RunInput Taken(RunDriver run, int slot, SecAggStage stage, string? refusal = null, bool isEnough = false) =>
        new RunInput.ForRound(new RoundInput.ReplyTaken(run.Plan.Round, run.Plan.Attempt, slot, stage, refusal, isEnough));

    /// <summary>Ends a stage successfully. If the aggregator checks its leadership, the store confirms it.</summary>
    public static RunDriver Ended(RunDriver run, SecAggStage stage, int[] slots)
    {
        EndedOnly(run, stage, slots);
        return run.Effects is [RoundEffect.ConfirmLead] ? Leads(run, CommitOutcome.Committed) : run;
    }

    public static RunDriver EndedOnly(RunDriver run, SecAggStage stage, int[] slots) => run.Step(new RunInput.ForRound(new RoundInput.StageEnded(
        run.Plan.Round, run.Plan.Attempt, stage, null, [.. slots.Select(slot => (slot, Asking(stage + 1)))])));

    public static RunDriver Leads(RunDriver run, CommitOutcome outcome) => run.Step(new RunInput.ForRound(new RoundInput.LeadConfirmed(outcome)));

    /// <summary>Completes the key and share stages, so that the masked updates are requested next.</summary>
    public static RunDriver ToBodies(RunDriver run)
    {
        int[] slots = [.. Enumerable.Range(0, run.Cohort.Length)];
        All(run, SecAggStage.Advertising);
        Ended(run, SecAggStage.Advertising, slots);
        All(run, SecAggStage.Sharing);
        return Ended(run, SecAggStage.Sharing, slots);
    }

    /// <summary>Completes the remaining stages and commits the round.</summary>
    public static RoundRecord Commit(RunDriver run)
    {
        int[] slots = [.. Enumerable.Range(0, run.Cohort.Length)];
        Ended(run, SecAggStage.Masking, slots);
        All(run, SecAggStage.Signing);
        Ended(run, SecAggStage.Signing, slots);
        All(run, SecAggStage.Revealing);
        run.Closed();
        RoundRecord record = run.Effects.OfType<RoundEffect.Commit>().Single().Record;
        run.Journal(CommitOutcome.Committed);
        return record;
    }

    private static SecAggReply Some(SecAggStage stage) => stage switch
    {
        SecAggStage.Advertising => new SecAggReply.Keys(null!, []),
        SecAggStage.Sharing => new SecAggReply.Shares(null!),
        SecAggStage.Signing => new SecAggReply.Signature(null!),
        _ => new SecAggReply.Revealed(null!),
    };

    private static SecAggAsk Asking(SecAggStage stage) => stage switch
    {
        SecAggStage.Sharing => new SecAggAsk.Share(null!, []),
        SecAggStage.Masking => new SecAggAsk.Mask(null!),
        SecAggStage.Signing => new SecAggAsk.Sign(null!),
        _ => new SecAggAsk.Reveal(null!),
    };
}
