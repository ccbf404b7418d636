namespace FedActors.Reports.Views;

// Notices that follow from a run's life cycle.
internal abstract partial record RunNotice
{
    public sealed record Queued : RunNotice
    {
        public override string Cause => "it is queued behind the runs that are computing";

        public override Advice Next => $"no action is needed; {new NextStep.ListRunningRuns()} lists those runs";
    }

    /// <summary>The record says whom the run waits for, and no step has a more exact notice.</summary>
    public sealed record Waiting(LifecycleState.Waiting Wait) : RunNotice
    {
        public override string Cause => $"waiting for {LifecycleText.NameAwaited(Wait)}";

        public override Advice Next => Wait switch
        {
            { For: WaitReason.PrivacyBudget, Parties: [var holder, ..] } =>
                $"no action is needed: this run begins when {holder} has ended. {new NextStep.Stop(holder)} ends that run now",
            _ => $"start the missing nodes with {new NextStep.StartNode()}; {StopTheRun}",
        };
    }

    /// <summary>The run waits for a privacy budget, and the reader may not see the run that holds it.</summary>
    public sealed record BudgetHeld : RunNotice
    {
        public override string Cause => $"waiting for {LifecycleText.UnnamedBudgetHolder}";

        public override Advice Next => $"no action is needed: this run begins when that run has ended";
    }

    public sealed record AppServerAwaited : RunNotice
    {
        public override string Cause => "the Flower app's server has not decided on the next round yet";

        public override string CauseForSites => Cause;

        public override Advice Next =>
            $"that server runs in the command that began the run; if that has ended, repeat it with this run's name";
    }

    public sealed record Paused : RunNotice
    {
        public override string Cause => "an operator has paused the run";

        public override string CauseForSites => Cause;

        public override Advice Next => $"{new NextStep.Resume()} continues the run";
    }

    /// <summary>The rounds have ended. If the run has a record, <see cref="EndRecorded"/> takes this notice's place.</summary>
    public sealed record Ended(RunEnd End) : RunNotice
    {
        public override string Cause => $"it has {(IsFailure ? "failed" : "ended")}: {End.Detail.TrimEnd('.')}";

        public override string? CauseForSites => IsFailure ? LifecycleText.DescribeFailureForSites(End.Reason) : null;

        public override bool IsFailure => End.Reason == RunEndReason.Failed || End.Reason.IsCutShort();

        public override Advice Next => EndAdvice.StartTheNextRun;
    }

    /// <summary>The run's record says how it has ended.</summary>
    /// <param name="IsSealed">Whether an operator has stopped the run, so that it cannot be resumed.</param>
    public sealed record EndRecorded(RunRecord Record, FederationOptions? Options, int Committed, bool IsSealed) : RunNotice
    {
        public override string Cause => LifecycleText.DescribeOutcome(Record, Committed);

        public override Advice Next => new EndAdvice(Record, Options, Committed).Advise(IsSealed);
    }
}
