namespace FedActors.Reports.Views;

/// <summary>Says what an operator can do with a run whose record has ended.</summary>
/// <param name="options">The run's options, with its current quorum; null if they are unknown.</param>
internal sealed class EndAdvice(RunRecord record, FederationOptions? options, int committed)
{
    private readonly LifecycleState.Ended _end = record.End!;

    public static Advice StartTheNextRun => $"{new NextStep.StartNextRun()} begins the next run";

    /// <summary>Returns a sentence on how a finished training run can go further, or null if it cannot.</summary>
    public static string? DescribeFurtherTraining(RunRecord record)
    {
        if (record is not { Kind.TrainsInRounds: true, End: { Outcome: RunOutcome.Finished } end, IsDeleted: false })
        {
            return null;
        }

        if (end.Reason == RunEndReason.BudgetSpent)
        {
            return "The privacy budget that these sites have spent cannot be restored. Raising privacy.epsilon weakens the "
                + "protection of their data and requires a new run";
        }

        if (record.Owner is not null)
        {
            return "To train the model further, export it and start a new run with model.from set to the exported file";
        }

        string change = end.Reason switch
        {
            RunEndReason.RoundsDone => "raise run.rounds",
            RunEndReason.TargetReached => "change run.target-accuracy or run.target-loss",
            RunEndReason.NoImprovement => "raise run.patience (or run.rounds, with automatic training)",
            _ => "raise run.time-budget",
        };
        return $"To continue the run, {change} in every seed node's configuration and restart the leader";
    }

    /// <param name="isSealed">Whether an operator has stopped the run, so that it cannot be resumed.</param>
    public Advice Advise(bool isSealed)
    {
        if (isSealed || !_end.IsResumable || record.IsDeleted)
        {
            return AdviseAfterFinalEnd();
        }

        if (_end.RefittedAs is { } next)
        {
            return $"{new NextStep.AwaitResults(next)} shows the result of the remaining sites";
        }

        if (record.FindPartialCause(committed) is not null)
        {
            var export = new NextStep.ExportModel(IsPartial: true);
            return $"{export} fetches the partial model. For a complete one: {AdviseContinuing()}";
        }

        return AdviseContinuing();
    }

    private Advice AdviseAfterFinalEnd()
    {
        Advice advice = AdviseFetching() is { } fetch ? $"{fetch}; {StartTheNextRun}" : StartTheNextRun;
        if (options is { Model.IsShapeOnly: true } || DescribeFurtherTraining(record) is not { } further)
        {
            return advice;
        }

        return $"{advice}. {further}";
    }

    private Advice? AdviseFetching()
    {
        if (committed == 0 || record.IsDeleted)
        {
            return null;
        }

        if (record.Kind.TrainsInRounds)
        {
            return $"{new NextStep.ExportModel()} fetches the run's model";
        }

        if (record.Kind.KeepsPartialResult || _end.Outcome == RunOutcome.Finished)
        {
            return $"{new NextStep.ShowResults()} shows the results";
        }

        if (options?.PersonPrivacy is not null)
        {
            return $"a private run keeps no partial result, but the same settings under a new name cost no further budget";
        }

        return null;
    }

    private Advice AdviseContinuing()
    {
        if (committed == 0 && options is { Restart: not null, Run.Sites: [] } && _end.ListRevoked() is not null)
        {
            return AdviseAfterRevocation();
        }

        Advice repair = AdviseRepair();
        if (_end.MissingDecision is { } decision)
        {
            return $"{repair}. A run without them would be refused: {decision}";
        }

        if (AdviseFewerSites() is not { } fewer)
        {
            return repair;
        }

        // A private run fails at the first site that its columns do not fit, so the others may not fit either.
        if (options?.PersonPrivacy is not null && _end.Outcome == RunOutcome.Failed)
        {
            return $"{repair}. Alternatively, {fewer}";
        }

        return $"{fewer}. Alternatively, {repair}";
    }

    /// <summary>A run that has not begun cannot be restarted without a revoked site, but a new run does not invite it.</summary>
    private Advice AdviseAfterRevocation()
    {
        string again =
            options!.Link is { } link ? $"call `fedactors retrain {link.Line}` again" : "start the run under a new name";
        if (_end.MissingDecision is { } decision)
        {
            return $"a run with the other sites needs a decision: {decision}. After that, {again}";
        }

        return $"{again}, to run with the other sites";
    }

    private Advice AdviseRepair()
    {
        Advice resume = $"{new NextStep.Resume()} then continues with round {committed + 1}";
        return _end switch
        {
            _ when committed == 0 && options?.Link is { } link =>
                $"remove the cause, and call `fedactors retrain {link.Line}` again",
            { Reason: RunEndReason.UnmaskingsSpent } =>
                $"check the sites' connections with {new NextStep.ListMembers()}, "
                + $"and start the run with another name and random seed",
            { Wait.For: WaitReason.Sites } when committed > 0 => $"start the missing nodes; {resume}",
            { Wait.For: WaitReason.Sites } =>
                $"correct any mistyped name in run.sites and start a new run, or start the missing nodes; {resume}",
            { Outcome: RunOutcome.Expired } => $"remove the cause of the wait; {resume}",
            { Outcome: RunOutcome.Declined } =>
                $"change the run and start it under a new name, or ask those sites to allow it; {resume}",
            _ => $"if the run file is at fault, correct it and start the run under a new name. Otherwise fix the cause; {resume}",
        };
    }

    private Advice? AdviseFewerSites()
    {
        bool wouldHelp = _end.Wait?.For is not (WaitReason.Tables or WaitReason.PrivacyBudget);
        if (!wouldHelp || options is null || _end.SitesLeft is not (> 0 and int left))
        {
            return null;
        }

        if (options.Restart is null)
        {
            return FewerSites.AdviseQuorum(options.Run, left, hasModel: committed > 0);
        }

        bool knowsItsSites = options.Run.Sites.Count > 0 || options.Run.SelectsAll || committed > 0;
        IReadOnlyList<string> gone = _end.Wait?.Parties ?? [.. _end.Lost?.Select(site => site.Site) ?? []];
        return knowsItsSites ? FewerSites.AdviseRestart(gone, left + gone.Count, options, hasAnswers: committed > 0) : null;
    }
}
