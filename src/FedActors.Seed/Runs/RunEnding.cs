namespace FedActors.Seed.Runs;

/// <summary>Reports a run's end, releases its sites, and waits for their last requests.</summary>
internal sealed class RunEnding(LeaderTerm term, Lane lane, StepContext run)
{
    private static readonly TimeSpan DecisionMax = TimeSpan.FromSeconds(3), NextRequestMax = TimeSpan.FromSeconds(1);

    private readonly long _openedAt = run.Time.GetTimestamp();
    private RunDelivery? _delivery;

    /// <summary>Reports the run's outcome to operators and exporters. A later step may still score the model.</summary>
    public void Report()
    {
        LifecycleState.Ended ended = run.Record.End!;
        if (run.End is null)
        {
            run.ShowStored(StoredEnds.LastOf(run.Store, run.Name), run.Store.Runs.Find(run.Name)?.Wish ?? RunWish.Run);
        }

        RunEnd end = StoredEnds.AtLastRound(run.Store, run.Name, ended.Reason, LifecycleText.ExplainEnd(ended));
        RunDelivery delivery = run.Plan.Kind.Deliver(run, end);
        RoundRecord? last = delivery.IsEvaluatedBySites ? StoredEnds.LastOf(run.Store, run.Name) : null;
        run.Scoring = last is null ? null : new AwaitedSites(run, last, _openedAt);
        term.WhileLeading(() =>
        {
            (run.End, _delivery) = (end, delivery);
            if (delivery.LastIteration is { } iteration)
            {
                run.Progress.Show(iteration);
            }

            run.Progress.End(end);
            run.Progress.Exports.End(end with { Model = delivery.Model }, delivery.Scores);
            Log(end, delivery);
            term.NotifyChanged();
        });
    }

    /// <summary>Tells the sites that the run has ended.</summary>
    public void Release() => term.WhileLeading(() =>
    {
        ClientId[] connected = [.. lane.Connected];
        IAnnouncer announcer = lane.Announcer;
        run.Progress.Scores.Release(() => connected.All(announcer.HasEvaluated));
        run.Sites.SetNeeded(false);
        lane.AnnounceEnd(run.Name, run.Record.End!);
    });

    /// <summary>
    /// Releases the sites, and waits for those that evaluate the last model only now. The next run at this address would replace
    /// the announcement of the end before they have read it.
    /// </summary>
    public async Task ReleaseAndAwaitScoresAsync()
    {
        // The scoring step has waited for the nodes that follow its announcements. A region does not say when it has finished.
        bool hasAsked = run.Progress.Scores.HasAsked;
        ClientId[] awaited = [.. (run.Scoring?.All ?? [])
            .Where(site => !(hasAsked && lane.Announcer.Follows(site)) && lane.Sessions.CentresOf(site) is null)];
        run.Progress.Scores.AwaitsReports = awaited.Length > 0;
        Release();
        try
        {
            await (awaited is [] ? Task.CompletedTask : AwaitEvaluationsAsync(awaited, run.Scoring!));
        }
        finally
        {
            run.Progress.Scores.AwaitsReports = false;
        }
    }

    /// <summary>Waits briefly for the sites to learn of the end and fetch the last model, before the process exits.</summary>
    public async Task AwaitSitesAsync()
    {
        long began = run.Time.GetTimestamp();
        ChangeWatch heard = run.Sites.Watch();
        while (run.Sites.Decisions.ListUndecided().Length > 0
            && DecisionMax - run.Time.GetElapsedTime(began) is { Ticks: > 0 } left)
        {
            await heard.WaitAsync(left, term.Over);
        }

        // A node that had no part in the sum of scores learns of the run's end only with its next request.
        await Task.Delay(run.Progress.Scores.HasAsked ? NextRequestMax : TimeSpan.Zero, term.Over);
        term.Seed.Results.SayJudged(run.Name);

        bool hasModel = run is { End.CommittedRounds: > 0, Record.End.Delivers: true }
            && run.Options is { DrawsUpdates: false, Run.IsEvaluation: false };
        IEnumerable<string> sites = term.Seed.Sites.Presence.All
            .Where(site => site.IsConnected).Select(site => site.Name).Except(run.Record.Excluded);
        await term.Seed.State.Handovers.WaitAsync(run.Name, hasModel ? _delivery?.Models ?? 0 : 0, sites, term.Over);
    }

    private async Task AwaitEvaluationsAsync(ClientId[] awaited, AwaitedSites scoring)
    {
        TimeSpan returning = scoring.FollowsFailover ? AwaitedSites.ReturnMax : TimeSpan.Zero;
        TimeSpan limit = returning + ScoreWait.ChoosePatience(scoring.LastRound);
        long began = run.Time.GetTimestamp();
        ChangeWatch heard = run.Sites.Watch();
        while (run.Time.GetElapsedTime(began) < limit
            && scoring.KeepReachable(awaited.Where(site => !lane.Announcer.HasEvaluated(site))).Any())
        {
            await heard.WaitAsync(NextRequestMax, term.Over);
        }
    }

    private void Log(RunEnd end, RunDelivery delivery)
    {
        RunRecord record = run.Record;
        string made = end.Model == default || delivery.Clause is null ? "" : $"; {delivery.Clause}";
        string partial = record.FindPartialCause(end.CommittedRounds) is null ? "" : " with a partial result";
        string how = end.Reason == RunEndReason.Failed ? "has failed" : $"has ended{partial}";
        run.Log.Event(record.End!.IsResumable ? LogLevel.Error : LogLevel.Information, "run-ended",
            $"the run {how}: {end.Detail.TrimEnd('.')}{made}{LifecycleText.DescribeRefit(record.End)}",
            ("rounds", end.CommittedRounds), ("model", delivery.Model.ToString()), ("reason", end.Reason.ToString()),
            ("detail", end.Detail), ("outcome", RunFilter.WordFor(record.State)));
    }
}
