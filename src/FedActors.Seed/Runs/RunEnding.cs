namespace FedActors.Seed.Runs;

/// <summary>Reports a run's end, releases its sites, and waits for their last requests.</summary>
internal sealed class RunEnding(LeaderTerm term, Lane lane, StepContext run)
{
    private static readonly TimeSpan EvaluationMax = TimeSpan.FromSeconds(3), NextRequestMax = TimeSpan.FromSeconds(1);

    private RunDelivery? _delivery;
    private ClientId[] _evaluating = [];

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
        bool isDue = _delivery is { IsEvaluatedBySites: true } && !run.Progress.Scores.HasAsked;
        _evaluating = isDue ? [.. connected.Where(lane.Announcer.Follows)] : [];
        IAnnouncer announcer = lane.Announcer;
        run.Progress.Scores.Release(() => connected.All(announcer.HasEvaluated));
        run.Sites.SetNeeded(false);
        lane.AnnounceEnd(run.Name, run.Record.End!);
    });

    /// <summary>Waits briefly for the sites to evaluate and fetch the last model, before the process exits.</summary>
    public async Task AwaitSitesAsync()
    {
        long began = run.Time.GetTimestamp();
        ChangeWatch heard = run.Sites.Watch();
        while ((!_evaluating.All(lane.Announcer.HasEvaluated) || run.Sites.Decisions.ListUndecided().Length > 0)
            && EvaluationMax - run.Time.GetElapsedTime(began) is { Ticks: > 0 } left)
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
