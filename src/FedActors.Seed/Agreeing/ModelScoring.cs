namespace FedActors.Seed.Agreeing;

/// <summary>
/// Has the sites add up how good the exported model is for them when a run has ended that masks its updates: each judges it on the examples that it keeps for testing, and says only
/// that it has done so; then one masked round adds up what they found.
/// </summary>
/// <param name="round">The run's last committed round.</param>
internal sealed class ModelScoring(FederationOptions run, int round, Epoch epoch, TableRegistry desk, AgreementPorts ports, ILogger log, TimeProvider time)
{
    // To judge takes seconds for a million rows. Who has gone with the run is not waited for longer than others took.
    private static readonly TimeSpan JudgeMax = TimeSpan.FromMinutes(1), ReturnMax = TimeSpan.FromSeconds(10), OthersMin = TimeSpan.FromSeconds(3), AddMax = TimeSpan.FromSeconds(30);

    private readonly SemaphoreSlim _heard = new(0);

    /// <summary>The round of the run's best model, which sites evaluate instead of the last one; null if the run keeps none.</summary>
    public int? BestRound { get; init; }

    /// <summary>Told of the evaluated round and of the figures that are published.</summary>
    public Action<int, ModelMetrics>? Published { get; init; }

    /// <summary>Told of the scripts' metrics over all sites.</summary>
    public Action<PooledMetrics>? NamedPublished { get; init; }

    /// <summary>Reads the scripts' metrics from the store, once they are added up.</summary>
    public Func<PooledMetrics?>? StoredNamed { get; init; }

    /// <summary>Completes when the scores are in the store, or cannot be had; fails only where it is cancelled.</summary>
    /// <param name="sites">The nodes that were in the run at its end and ask here what is wanted; none where this seed leads only since then, and does not know.</param>
    public async Task RunAsync(IReadOnlyCollection<ClientId> sites, CancellationToken cancellation)
    {
        try
        {
            IReadOnlyList<JudgedModel> judged = await JudgeAsync(sites, cancellation);
            if (judged.Count == 0)
            {
                return;
            }

            string? flaw = judged.DistinctBy(each => (each.Classes, each.Outputs)).Count() > 1 ? "the sites' models do not tell the same classes"
                : judged.Count < run.Run.UploadsMin ? $"only {Figures.Count(judged.Count, "site")} can say it, and run.uploads-min is {run.Run.UploadsMin}"
                : judged.Count > ScoreDigits.SitesMax ? $"more than {ScoreDigits.SitesMax} sites can say it" : null;
            if (flaw is not null)
            {
                log.Event(LogLevel.Warning, "model", $"run {run.Name}: how good the last model is over all sites is not known: {flaw}", ("run", run.Name), ("reason", flaw));
                return;
            }

            await AddAsync(judged, cancellation);
        }
        catch (Exception error) when (!cancellation.IsCancellationRequested)
        {
            log.Event(LogLevel.Warning, "model", $"run {run.Name}: how good the last model is over all sites is not known: {error.Message}", ("run", run.Name), ("reason", error.Message));
        }
    }

    /// <returns>What those said that have anything to add.</returns>
    private async Task<IReadOnlyList<JudgedModel>> JudgeAsync(IReadOnlyCollection<ClientId> sites, CancellationToken cancellation)
    {
        desk.Heard = () => _heard.Release();
        desk.Judge(new RunBrief(run.Name, RunStage.Judge));
        long began = time.GetTimestamp();
        bool hasQuorum = false;
        TimeSpan left = sites.Count == 0 ? ReturnMax
            : (run.Run.Local.WantsMetrics || run.Run.IsEvaluation) && run.Run.Deadline > JudgeMax ? run.Run.Deadline : JudgeMax;
        while (true)
        {
            IReadOnlyDictionary<ClientId, JudgedModel> judged = desk.Judged;
            TimeSpan passed = time.GetElapsedTime(began);
            if (judged.Count >= run.Run.UploadsMin && !hasQuorum && !run.Run.IsEvaluation)
            {
                (hasQuorum, left) = (true, passed + (passed > OthersMin ? passed : OthersMin));
            }

            if ((sites.Count > 0 && sites.All(judged.ContainsKey)) || passed >= left)
            {
                return Participants([.. judged.Values]);
            }

            await _heard.WaitAsync(left - passed, cancellation);
        }
    }

    /// <summary>The sites that have counts of answers; if they are too few, those that have named metrics, without their counts.</summary>
    private JudgedModel[] Participants(JudgedModel[] judged)
    {
        JudgedModel[] scored = [.. judged.Where(each => each.HasScores)], named = [.. judged.Where(each => each.HasMetrics)];
        return scored.Length >= Math.Max(run.Run.UploadsMin, SecAggSetting.CohortMin) || named.Length <= scored.Length ? scored
            : [.. named.Select(each => each with { Classes = 0, Outputs = 0 })];
    }

    private async Task AddAsync(IReadOnlyList<JudgedModel> judged, CancellationToken cancellation)
    {
        FederationOptions scores = ScoresRun.For(run, round, epoch, judged[0].Classes, judged[0].Outputs, judged.Count,
            judged.Max(each => each.CellMin ?? DataSetRules.CellMinDefault));
        SeedTask task = AddingRun.TaskOf(scores);
        Task<RunEnd> ending = ports.Sum(scores, task, null);
        desk.Tell(new RunBrief(scores.Name, RunStage.AddScores) { IsOfMetricsOnly = !judged[0].HasScores });
        RunEnd end = await ending.WaitAsync(AddMax, time, cancellation);
        if (end.Reason != RunEndReason.RoundsDone || ports.Read(scores, task.Shape, end.Model) is not { } sums)
        {
            throw new IOException($"adding it up has ended early: {end.Detail}");
        }

        if (judged[0].HasScores)
        {
            Say(PublishedScores.Of(ScoreDigits.Read(sums.Values) ?? throw new IOException("the sites' parts do not belong together"), scores.CellMin));
        }

        if (StoredNamed?.Invoke() is { } named)
        {
            NamedPublished?.Invoke(named);
            log.Event(LogLevel.Information, "model", $"run {run.Name}: {MetricWords.Named(named.Metrics.ByLabel(), named.Round, named.Sites)}, added up under masks",
                ("run", run.Name), ("round", named.Round), ("sites", named.Sites));
        }
    }

    private void Say(PublishedScores found)
    {
        int evaluated = BestRound ?? round;
        if (found.Metrics is not { } metrics)
        {
            log.Event(LogLevel.Warning, "model",
                $"run {run.Name}: the figures of the model of round {evaluated} are withheld: they rest on too few test rows (cell-min)",
                ("run", run.Name), ("round", evaluated), ("sites", found.Sites));
            return;
        }

        Published?.Invoke(evaluated, metrics);
        string rows = $"{MetricWords.Rows("test", metrics.Examples)} of {Figures.Count(found.Sites, "site")}";
        log.Event(LogLevel.Information, "model",
            $"run {run.Name}: the model of round {evaluated} has {MetricWords.All(metrics)} on {rows}, "
                + $"added up under masks{MetricWords.Worst(found.WorstFrom, metrics.MeanAbsoluteError is null)}",
            ("run", run.Name), ("round", evaluated), ("sites", found.Sites), ("examples", metrics.Examples), ("accuracy", metrics.Accuracy),
            ("auc", metrics.Auc), ("meanAbsoluteError", metrics.MeanAbsoluteError), ("r2", metrics.R2), ("worstFrom", found.WorstFrom),
            ("isApproximate", metrics.IsApproximate));
    }
}
