namespace FedActors.Reports.Views;

/// <summary>Chooses the advice on a cluster's run. It begins with the notice's own, and adds the ways out of a wait.</summary>
internal sealed class OperatorAdvice(RunFacts facts, ClusterFacts cluster, RunCondition state)
{
    private FederationOptions Options => cluster.Options;

    public Advice? Advise()
    {
        if (state.Notice is not { } notice)
        {
            return null;
        }

        Advice advice = AdviseFirst(notice);
        if (notice is RunNotice.Shortage shortage
            && FewerSites.AdviseQuorum(Options.SteeredRun, shortage.Able, hasModel: state.Committed > 0) is { } quorum)
        {
            advice = $"{advice}. If they do not return: {quorum}";
        }

        if (DescribeShifts() is { } shifts)
        {
            advice = $"{advice}. {shifts}";
        }

        if (AdviseEndingWait() is { } ending)
        {
            advice = $"{advice}. {ending}";
        }

        return advice;
    }

    private Advice AdviseFirst(RunNotice notice)
    {
        if (notice is RunNotice.SitesMissing missing && missing.Sites.All(IsComing))
        {
            return $"no action is needed while these sites prepare for the run or finish others";
        }

        if (notice is RunNotice.Shortage && state.NotAccepted.Count > 0)
        {
            return $"contact these sites: they can see the request with `fedactors site pending`, and the reason for declining "
                + $"it with `fedactors site log`. {new NextStep.Stop()} ends the run";
        }

        return AdviseLocally(notice) ?? notice.Next;
    }

    /// <summary>Returns null unless the notice is about missing nodes that <c>up</c> can restore.</summary>
    private Advice? AdviseLocally(RunNotice notice)
    {
        if (cluster.LocalNodes is not { } nodes)
        {
            return null;
        }

        return notice switch
        {
            RunNotice.SilentSites silent => nodes.AdviseRestore(silent.Sites),
            RunNotice.RoundShortage when cluster.Departed.Count > 0 => nodes.AdviseRestore(cluster.Departed),
            RunNotice.SitesMissing { IsFixed: true, Sites.Count: > 0 } missing =>
                missing.Advise(nodes.AdviseRestore(missing.Sites)),
            _ => null,
        };
    }

    /// <summary>Whether a site will join without anybody's help.</summary>
    private bool IsComing(string site)
    {
        SiteVerdict? verdict = cluster.Verdicts.FirstOrDefault(each => each.Site == site);
        if (verdict is { IsComing: true })
        {
            return true;
        }

        // Before the first answer, a silent site is missing only once the life cycle has stopped allowing for its start.
        bool isStarting = state.Committed == 0 && facts.Record?.State is LifecycleState.Running;
        return isStarting && verdict is not { Objects: true };
    }

    /// <summary>Says what shifts would need, if a masked run has never had its sites together.</summary>
    private string? DescribeShifts()
    {
        LifecycleState.Waiting? wait = state.Wait ?? facts.Record?.End?.Wait;
        if (wait is not { For: WaitReason.Sites } || state.Committed > 0)
        {
            return null;
        }

        if (Options.Kind.TrainsInRounds)
        {
            return Options.Run.Encryption is null ? null : MaskedShifts.DescribeForTraining(Options.Run);
        }

        int sites = Options.Run.Sites is [] ? facts.Record!.SitesAtSubmission : Options.Run.Sites.Count;
        string needs = Options.Run.SelectsAll ? MaskedShifts.ForChangingSites : MaskedShifts.ForQueries;
        return Options.IsMaskedWith(sites) ? needs : null;
    }

    private Advice? AdviseEndingWait()
    {
        IReadOnlyList<string> absent = state.Absent;
        if (absent is [] || Options.Run.IsRegion)
        {
            return null;
        }

        var step = new NextStep.ResumeWithout(absent);
        string effect = facts.Record!.Kind switch
        {
            { TrainsInRounds: true } => "ends the run now, with its best model as a partial result",
            { KeepsPartialResult: true } => "ends the run now, with the model so far as a partial result",
            _ => "ends the run now, without a result",
        };
        bool restarts = cluster.Core?.Intersect(absent).Any() != false;
        if (restarts && cluster.Cohort is { } cohort && FewerSites.CanRestart(absent.Count, cohort.Count, Options))
        {
            return $"If a remaining site lacks that permission, {step} instead {effect}";
        }

        return $"{step} {effect}";
    }
}
