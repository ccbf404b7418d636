namespace FedActors.Seed.Tabular.Steps;

/// <summary>
/// Scores the exported model of a run on the test rows of all sites. Each site evaluates the model on its own rows and reports
/// that it has done so; one round of secure aggregation then sums the results. A failure in this step does not fail the run.
/// </summary>
internal sealed class ScoreStep(StepContext run, RunTables tables) : IRunStep
{
    // The timeouts for the sites' evaluations; evaluating a million rows takes seconds. Once a quorum has reported, only
    // connected sites are worth a long wait, because the others may have exited when the run ended.
    private static readonly TimeSpan EvaluateMax = TimeSpan.FromMinutes(1), ReturnMax = AwaitedSites.ReturnMax;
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
                GiveUp("too few sites are left for a masked sum");
            }
            else if (IsDue(run.Store, run.Options, run.End!))
            {
                await ScoreAsync(run.Store.LastEntry(run.Name)!.Open(run.Store.Name), cancellation);
            }
        }
        catch (Exception error) when (error is not StoreException && !cancellation.IsCancellationRequested)
        {
            GiveUp($"the masked sum has failed: {error.Message.TrimEnd('.')}");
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
        IReadOnlyList<ClientId> expected = run.Scoring!.All;
        bool isMasked = run.Options.Run.Encryption is not null;
        bool asksAll = (isMasked && last.Metrics.TestedSites is not null) || HasInheritedTables();
        ClientId[] sites = [.. expected.Where(site => asksAll || tables.Reports.IsAsking(site))];
        if (sites.Length == 0 && (expected.Count > 0 || !isMasked))
        {
            return;
        }

        (run.Progress.Scores.HasAsked, run.Progress.Scores.IsSumming) = (true, true);
        IReadOnlyDictionary<ClientId, JudgedModel> evaluated = await EvaluateAsync(sites, run.Scoring, cancellation);
        (string, JudgedModel)[] named = [.. evaluated.Select(site => (run.Sites.NameOf(site.Key), site.Value))];
        StoredChecks.Save(run.Store, run.Name, StoredChecks.Load(run.Store, run.Name).Add(named) with { SumProblem = null });
        if (!isMasked && sites.Length < SecAggSetting.CohortMin)
        {
            // So few sites report singly. The wait has kept the next run from replacing this one before they did.
            return;
        }

        int exported = (last.Best?.Round ?? last.Round).Value;
        var sum = ScoreSum.Plan(run.Options.Run, evaluated, run.Store.Reports.Of(run.Name), exported);
        ClientId[] missing = [.. sites.Except(evaluated.Keys)];
        if (sum.Problem is null)
        {
            await AddAsync(last, sum, cancellation);
        }
        else if (sum.Cohort.Count >= run.Options.Run.ScoringSitesMin)
        {
            GiveUp(sum.Problem);
        }
        else if (isMasked && missing.Length > 0)
        {
            GiveUp($"{sum.Problem}. {NameSome(missing)} did not answer when the run ended");
        }
        else if (sum.Cohort.Count > 0)
        {
            // The other sites have no scores to give, for one of the reasons that the run's summary lists.
            LogUnknown(sum.Problem);
        }
    }

    /// <summary>Whether an earlier leader began a run on tables. Nodes that train do not poll a new leader.</summary>
    private bool HasInheritedTables() => run.Options.Data.Source == DataSource.Declared
        && run.Store.ReadEntries(run.Name, 1, 1)[0].Open(run.Store.Name).Epoch != run.Lease.Epoch;

    /// <param name="sites">The nodes to wait for; empty if none was there when the run ended.</param>
    private async Task<IReadOnlyDictionary<ClientId, JudgedModel>> EvaluateAsync(
        ClientId[] sites, AwaitedSites scoring, CancellationToken cancellation)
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

        // The deadline can be hours, which is worth waiting only for a site that is still connected.
        TimeSpan absenceMax = isMasked && !scoring.FollowsFailover ? EvaluateMax : OthersMin;
        while (true)
        {
            IReadOnlyDictionary<ClientId, JudgedModel> results = tables.Reports.Judged;
            TimeSpan passed = run.Time.GetElapsedTime(began);
            if (isMasked && results.Count >= options.UploadsMin && !hasQuorum && !options.IsEvaluation)
            {
                (hasQuorum, absenceMax) = (true, passed + (passed > OthersMin ? passed : OthersMin));
                limit = absenceMax > EvaluateMax ? absenceMax : EvaluateMax;
            }

            bool needsConnection = passed >= limit || passed >= absenceMax;
            TimeSpan left = (passed < limit ? limit : limit + scoring.LastRound) - passed;
            if ((sites.Length > 0 && sites.All(results.ContainsKey)) || left <= TimeSpan.Zero
                || (needsConnection && !scoring.KeepReachable(sites.Except(results.Keys)).Any()))
            {
                return results;
            }

            if (passed >= ReturnMax && sites.Length > 0 && !hasReported)
            {
                hasReported = true;
                string awaited = NameSome(sites.Except(results.Keys));
                run.Log.Event(LogLevel.Information, "waiting",
                    $"run {run.Name}: waiting for sites to evaluate the last model, among them {awaited}", ("run", run.Name));
            }

            await heard.WaitAsync(left < OthersMin ? left : OthersMin, cancellation);
        }
    }

    private string NameSome(IEnumerable<ClientId> sites) => string.Join(", ", sites.Take(5).Select(run.Scoring!.NameOf));

    private async Task AddAsync(RoundRecord last, ScoreSum sum, CancellationToken cancellation)
    {
        FederationOptions scores = ScoresRun.For(
            run.Options, last.Round.Value, run.Lease.Epoch, sum.Shape.Classes, sum.Shape.Outputs, sum.Cohort.Count, sum.CellMin,
            sum.HasPowers);
        run.Lease.AddSubRun(scores.Name, RunKind.Scores, last.Round.Value);
        AggregatorHost host = run.Rounds.Start(run.Rounds.OptionsFor(scores, AddingRun.TaskOf(scores)),
            node => sum.Cohort.ContainsKey(node.Client!.Value) ? null : ScoresFirst);
        run.Sites.Announce(new TableStage.AddingScores(scores.Name, IsOfMetricsOnly: !sum.Shape.HasScores, sum.HasPowers));
        await ((Task)host.Result).WaitAsync(AddMax, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellation.ThrowIfCancellationRequested();
        RunEnd end = host.Result.IsCompleted ? await host.Result
            : throw new IOException($"the sites did not complete it within {Figures.Seconds(AddMax.TotalSeconds)}");
        if (end.Reason != RunEndReason.RoundsDone || StoredColumns.Read(run.Store, end.Model) is not { } totals)
        {
            throw new IOException($"it ended early: {end.Detail}");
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

    /// <summary>Keeps the reason for the run's summary, which cannot tell it from the sites' reports.</summary>
    private void GiveUp(string reason)
    {
        StoredChecks.Save(run.Store, run.Name, StoredChecks.Load(run.Store, run.Name) with { SumProblem = reason });
        LogUnknown(reason);
    }

    private void LogUnknown(string reason) => run.Log.Event(LogLevel.Warning, "model",
        $"run {run.Name}: the last model's metrics over all sites are unavailable: {reason}",
        ("run", run.Name), ("reason", reason));
}
