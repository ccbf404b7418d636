namespace FedActors.Seed.Tabular.Steps;

/// <summary>
/// Scores the exported model of a run on the test rows of all sites. Each site evaluates the model on its own rows and reports
/// that it has done so; one round of secure aggregation then sums the results. A failure in this step does not fail the run.
/// </summary>
internal sealed class ScoreStep(StepContext run, RunTables tables) : IRunStep
{
    // The timeouts for the sites' evaluations; evaluating a million rows takes seconds. Once a quorum has reported, the wait is
    // extended only by the time spent so far, because the remaining sites may have exited when the run ended.
    private static readonly TimeSpan EvaluateMax = TimeSpan.FromMinutes(1), ReturnMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan OthersMin = TimeSpan.FromSeconds(3), AddMax = TimeSpan.FromSeconds(30);

    private static readonly Refusal ScoresFirst = new(
        Reasons.ScoresFirst, "the run has ended, and the sites' scores for the last model are being summed; connect again.",
        Retryable: true, RetryAfterMilliseconds: 300);

    /// <summary>Whether the ended run's scores still need to be summed and stored.</summary>
    private static bool IsDue(FederationStore store, FederationOptions run, RunEnd end) =>
        end is { Reason: not RunEndReason.Failed, CommittedRounds: > 0 } && NamedScores(store, run.Name) is null
        && StoredScores.Of(run.Name, end.CommittedRounds, store) is null;

    public async Task<RunEnd?> RunAsync(CancellationToken cancellation)
    {
        try
        {
            if (run.Options.Run.Encryption is not null && run.End is { IsPartial: true }
                && run.Record.End?.SitesLeft < Math.Max(run.Options.Run.ScoringSitesMin, run.Options.Run.MaskedSitesMin))
            {
                LogUnknown("too few sites are left for a masked sum");
            }
            else if (IsDue(run.Store, run.Options, run.End!))
            {
                await ScoreAsync(run.Store.LastEntry(run.Name)!.Open(run.Store.Name), cancellation);
            }
        }
        catch (Exception error) when (error is not StoreException && !cancellation.IsCancellationRequested)
        {
            LogUnknown(error.Message);
        }
        finally
        {
            run.Progress.Scores.IsSumming = false;
        }

        return null;
    }

    private async Task ScoreAsync(RoundRecord last, CancellationToken cancellation)
    {
        // A node whose script loads its own data does not poll for the run's steps, but it can still take part if the run sums
        // script metrics.
        ClientId[] connected = [.. run.Sites.InSession];
        bool isMasked = run.Options.Run.Encryption is not null;
        bool asksAll = (isMasked && last.Metrics.TestedSites is not null) || HasInheritedTables();
        ClientId[] sites = [.. connected.Where(site => asksAll || tables.Reports.IsAsking(site))];
        if (sites.Length == 0 && (connected.Length > 0 || !isMasked))
        {
            return;
        }

        (run.Progress.Scores.HasAsked, run.Progress.Scores.IsSumming) = (true, true);
        IReadOnlyDictionary<ClientId, JudgedModel> evaluated =
            await EvaluateAsync(sites, last.ClosedAt - last.StartedAt, cancellation);
        (string, JudgedModel)[] named = [.. evaluated.Select(site => (run.Sites.NameOf(site.Key), site.Value))];
        StoredChecks.Save(run.Store, run.Name, StoredChecks.Load(run.Store, run.Name).Add(named));
        if (!isMasked && sites.Length < SecAggSetting.CohortMin)
        {
            // So few sites report singly. The wait has kept the next run from replacing this one before they did.
            return;
        }

        int exported = (last.Best?.Round ?? last.Round).Value;
        var sum = ScoreSum.Plan(run.Options.Run, evaluated, run.Store.Reports.Of(run.Name), exported);
        if (sum.Problem is null)
        {
            await AddAsync(last, sum, cancellation);
        }
        else if (sum.Cohort.Count > 0 || (isMasked && !sites.All(evaluated.ContainsKey)))
        {
            LogUnknown(sum.Problem);
        }
    }

    /// <summary>Whether an earlier leader agreed on the schema. Nodes that have trained since have not polled this one.</summary>
    private bool HasInheritedTables() => tables.Columns is { Schema: not null }
        && run.Store.ReadEntries(run.Name, 1, 1)[0].Open(run.Store.Name).Epoch != run.Lease.Epoch;

    /// <param name="sites">
    /// The nodes that were in the run when it ended; empty if this seed node became the leader afterwards.
    /// </param>
    /// <param name="lastRound">The last round's duration, which bounds the time to download the model.</param>
    private async Task<IReadOnlyDictionary<ClientId, JudgedModel>> EvaluateAsync(
        ClientId[] sites, TimeSpan lastRound, CancellationToken cancellation)
    {
        RunOptions options = run.Options.Run;
        ChangeWatch heard = run.Sites.Watch();
        run.Lease.WhileLeading(() =>
        {
            run.Sites.SetNeeded(true);
            run.Sites.CloseSessions(ScoresFirst);
            run.Sites.Announce(new TableStage.Evaluating(run.Name));
        });
        long began = run.Time.GetTimestamp();
        bool hasQuorum = false, hasReported = false, isMasked = options.Encryption is not null;
        TimeSpan limit = sites.Length == 0 ? ReturnMax
            : (options.Local.WantsMetrics || options.IsEvaluation) && options.Deadline > EvaluateMax ? options.Deadline
            : EvaluateMax;
        while (true)
        {
            IReadOnlyDictionary<ClientId, JudgedModel> results = tables.Reports.Judged;
            TimeSpan passed = run.Time.GetElapsedTime(began);
            if (isMasked && results.Count >= options.UploadsMin && !hasQuorum && !options.IsEvaluation)
            {
                (hasQuorum, limit) = (true, passed + (passed > OthersMin ? passed : OthersMin));
            }

            // The deadline can be hours, which is worth waiting only for a site that is still connected.
            bool needsConnection = passed >= limit || passed >= (isMasked ? EvaluateMax : OthersMin);
            TimeSpan left = (passed < limit ? limit : limit + lastRound) - passed;
            if ((sites.Length > 0 && sites.All(results.ContainsKey)) || left <= TimeSpan.Zero
                || (needsConnection && !IsAnyConnected(sites.Except(results.Keys))))
            {
                return results;
            }

            if (passed >= ReturnMax && sites.Length > 0 && !hasReported)
            {
                hasReported = true;
                string awaited = string.Join(", ", sites.Except(results.Keys).Take(5).Select(run.Sites.NameOf));
                run.Log.Event(LogLevel.Information, "waiting",
                    $"run {run.Name}: waiting for sites to evaluate the last model, among them {awaited}", ("run", run.Name));
            }

            await heard.WaitAsync(left < OthersMin ? left : OthersMin, cancellation);
        }
    }

    private bool IsAnyConnected(IEnumerable<ClientId> sites) => run.Sites.Directory.Presence.All
        .Where(site => site.IsConnected).Select(site => site.Name).Intersect(sites.Select(run.Sites.NameOf)).Any();

    private async Task AddAsync(RoundRecord last, ScoreSum sum, CancellationToken cancellation)
    {
        FederationOptions scores = ScoresRun.For(
            run.Options, last.Round.Value, run.Lease.Epoch, sum.Shape.Classes, sum.Shape.Outputs, sum.Cohort.Count, sum.CellMin,
            sum.HasPowers);
        run.Lease.AddSubRun(scores.Name, RunKind.Scores, last.Round.Value);
        AggregatorHost host = run.Rounds.Start(run.Rounds.OptionsFor(scores, AddingRun.TaskOf(scores)),
            node => sum.Cohort.ContainsKey(node.Client!.Value) ? null : ScoresFirst);
        run.Sites.Announce(new TableStage.AddingScores(scores.Name, IsOfMetricsOnly: !sum.Shape.HasScores, sum.HasPowers));
        RunEnd end = await host.Result.WaitAsync(AddMax, cancellation);
        if (end.Reason != RunEndReason.RoundsDone || StoredColumns.Read(run.Store, end.Model) is not { } totals)
        {
            throw new IOException($"summing the scores ended early: {end.Detail}");
        }

        if (run.Options.Run.Encryption is null)
        {
            foreach ((ClientId site, CentreReport report) in sum.WithholdClassCounts(run.Store.Reports.Of(run.Name)))
            {
                run.Store.Reports.Keep(run.Name, site, report);
            }
        }
        else if (sum.Shape.HasScores)
        {
            SummedScores summed = ScoreDigits.Read(totals.Values)
                ?? throw new IOException("the scores that the sites contributed are inconsistent");
            Publish((last.Best?.Round ?? last.Round).Value, PublishedScores.Of(summed, scores.CellMin));
        }

        if (NamedScores(run.Store, run.Name) is { } named)
        {
            run.Progress.Exports.JudgeNamed(named.Round, named.Metrics.ByLabel());
            run.Log.Event(LogLevel.Information, "model",
                $"run {run.Name}: {MetricText.Named(named.Metrics.ByLabel(), named.Round, named.Sites)}, summed with secure "
                + "aggregation",
                ("run", run.Name), ("round", named.Round), ("sites", named.Sites));
        }
    }

    private void Publish(int round, PublishedScores found)
    {
        if (found.Metrics is not { } metrics)
        {
            run.Log.Event(LogLevel.Warning, "model",
                $"run {run.Name}: the metrics for the model of round {round} are withheld, because they are based on too few "
                + "test rows (see node.policy.cell-min)",
                ("run", run.Name), ("round", round), ("sites", found.Sites));
            return;
        }

        run.Progress.Exports.Judge(round, metrics);
        string rows = $"{MetricText.Rows("test", metrics.Examples)} of {Figures.Count(found.Sites, "site")}";
        run.Log.Event(LogLevel.Information, "model",
            $"run {run.Name}: the model of round {round} has {MetricText.All(metrics)} on {rows}, summed with secure "
            + $"aggregation{MetricText.Worst(found.WorstFrom, metrics.MeanAbsoluteError is null)}",
            ("run", run.Name), ("round", round), ("sites", found.Sites), ("examples", metrics.Examples),
            ("accuracy", metrics.Accuracy), ("auc", metrics.Auc), ("meanAbsoluteError", metrics.MeanAbsoluteError),
            ("r2", metrics.R2), ("worstFrom", found.WorstFrom), ("isApproximate", metrics.IsApproximate));
    }

    /// <summary>Returns the summed metrics of the sites' scripts, or null if they have not been summed.</summary>
    private static PooledMetrics? NamedScores(FederationStore store, string run) =>
        store.LastEntry(run)?.Open(store.Name) is { } last ? StoredScores.NamedOf(last, store) : null;

    private void LogUnknown(string reason) => run.Log.Event(LogLevel.Warning, "model",
        $"run {run.Name}: the last model's metrics over all sites are unavailable: {reason}",
        ("run", run.Name), ("reason", reason));
}
