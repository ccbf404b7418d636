namespace FedActors.Seed.Tabular.Steps;

/// <summary>
/// Cross-validates a model before the main training rounds: a sub-run trains each fold, and a computation scores the held-out
/// rows. Each of these has a journal, so a new leader resumes where the previous leader stopped.
/// </summary>
internal sealed class ValidateStep(StepContext run, RunTables tables) : IRunStep
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    public async Task<RunEnd?> RunAsync(CancellationToken cancellation)
    {
        if (run.Options.Validation is not { Folds: var count } || run.Store.LastEntry(run.Name) is not null)
        {
            return null;
        }

        FederationOptions main = tables.AgreedOptions;
        SeedTask task = SeedTask.Create(main);
        await RequireTablesAsync(cancellation);
        var models = new FoldModel?[count];
        for (int fold = 0; fold < count; fold++)
        {
            models[fold] = await TrainAsync(
                ValidationRuns.Fold(main, fold), task, $"training without fold {fold + 1} of {count}", cancellation);
        }

        string first = ValidationRuns.Fold(main, 0).Name;
        byte[] start = Weights(first, task, run.Store.Runs.Find(first)!.InitialModel);
        await ScoreAsync(main, new FoldModels(start, models, TrainingAlone.Of(main.Run)), cancellation);
        return null;
    }

    /// <summary>Waits for the sites to register, unless they already registered while agreeing on their columns.</summary>
    private async Task RequireTablesAsync(CancellationToken cancellation)
    {
        if (tables.Columns is null)
        {
            run.Sites.CloseSessions(Lane.NotYet("the sites must register for cross-validation first"));
            run.Sites.Announce(new TableStage.Describing(run.Name));
            int Needed() => run.Progress.Quorum is var (members, uploads) ? Math.Max(members, uploads) : 0;
            await SitesAsync(Needed, cancellation);
        }

        if (tables.Reports.Present.FirstOrDefault(site => site.HasOwnData) is { } other)
        {
            throw new MalformedInputException(
                "validation.folds", $"{other.Site} is a region or loads its own data, so it cannot hold out rows for "
                    + "cross-validation. Remove validation.folds, or use analysis.kind = glm.");
        }
    }

    private async Task<ReportedTable[]> SitesAsync(Func<int> needed, CancellationToken cancellation)
    {
        ChangeWatch heard = run.Sites.Watch();
        while (true)
        {
            ReportedTable[] sites =
                [.. tables.Reports.Present.Where(site => site.ReadsSchema).OrderBy(site => site.Site, StringComparer.Ordinal)];
            if (sites.Length >= needed())
            {
                return sites;
            }

            run.Sites.Wait(new RunNotice.NodesMissing(sites.Length, needed()), new([.. sites.Select(site => site.Site)]));
            await heard.WaitAsync(PollInterval, cancellation);
        }
    }

    private async Task<FoldModel> TrainAsync(
        FederationOptions fold, SeedTask task, string step, CancellationToken cancellation)
    {
        if (run.Store.Runs.Find(fold.Name) is not { } known
            || StoredEnds.Of(run.Store, known, fold.Run, run.Clock()) is null)
        {
            run.Lease.AddSubRun(fold.Name, RunKind.Fold);
            AggregatorHostOptions options = run.Rounds.OptionsFor(fold, task);
            RunEnd end = await LeadAsync(options, new TableStage.TrainingFold(fold, tables.Columns), step, cancellation);
            if (end is { Reason: RunEndReason.Failed or RunEndReason.Stopped } or { CommittedRounds: 0 } or { IsPartial: true })
            {
                throw new IOException($"{step} has failed: {run.Sites.WithNames(end.Detail)}");
            }
        }

        RoundRecord last = run.Store.LastEntry(fold.Name)!.Open(run.Store.Name);
        return new FoldModel(
            Weights(fold.Name, task, last.Best?.Model ?? last.NextModel), (last.Best?.Round ?? last.Round).Value);
    }

    /// <summary>Scores the held-out rows. If a site refuses, the run has no scores but still trains its model.</summary>
    private async Task ScoreAsync(FederationOptions main, FoldModels models, CancellationToken cancellation)
    {
        FederationOptions scores = ValidationRuns.Scores(main);
        if (run.Store.LastEntry(scores.Name)?.Open(run.Store.Name) is { } last && QueryBlob.IsResult(last))
        {
            return;
        }

        // Wait for the same number of sites as trained the last fold. A site that joined during that training has not described
        // its table yet.
        RoundRecord trained = run.Store.LastEntry(ValidationRuns.Fold(main, models.Folds.Count - 1).Name)!.Open(run.Store.Name);
        int needed = Math.Max(trained.Accepted.DistinctBy(update => update.Client).Count(), Steering.MaskedMin(main.Run));
        using var givenUp = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task scoring = ScoreAsync(main, models, needed, givenUp.Token);
        while (await Task.WhenAny(scoring, Task.Delay(PollInterval, CancellationToken.None)) != scoring)
        {
            if (LacksSites(FixedCohort.Find(run.Store, scores.Name, scores.Configuration), needed))
            {
                await givenUp.CancelAsync();
                await scoring.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await run.Rounds.StopAsync("the held-out rows are not scored");
                run.Log.Event(LogLevel.Warning, "validation",
                    $"run {run.Name} has no cross-validated scores: a site that trained its folds has left", ("run", run.Name));
                return;
            }
        }

        await scoring;
    }

    /// <summary>
    /// Whether a site that must score has declined or is revoked, or an operator has let the run go on without it.
    /// </summary>
    private bool LacksSites(FixedCohort? cohort, int needed)
    {
        SiteRoster roster = run.Sites.Directory.Roster();
        bool skipsAbsent = run.Progress.IsQuorumGiven && run.Record.State is LifecycleState.Waiting;
        string[] left = [.. roster.Valid.Except(run.Sites.Decisions.Lost)
            .Where(site => !skipsAbsent || roster.Connected.Contains(site))];
        return cohort is null ? left.Length < needed : cohort.Study.Sites.Except(left).Any();
    }

    private async Task ScoreAsync(
        FederationOptions main, FoldModels models, int needed, CancellationToken cancellation)
    {
        FederationOptions scores = ValidationRuns.Scores(main);
        FixedCohort cohort = FixedCohort.Find(run.Store, scores.Name, scores.Configuration)
            ?? CohortOf(await SitesAsync(() => Math.Max(1, needed), cancellation)).Fix(run.Store, scores);
        int classes = main.Data.SchemaInForce is not { } schema ? main.Data.Declared.Classes
            : schema.Label.IsClass ? schema.OutputCount : 0;
        var source = new TrainedScoring(TrainedFolds.TargetOf(classes), cohort.Study, models, [.. FoldValidation.NotesOn(main)]);
        var stage = new TableStage.ScoringFolds(scores, tables.Columns, cohort.Study);
        run.Lease.AddSubRun(scores.Name, RunKind.FoldScores);
        RunEnd end = await LeadAsync(run.Rounds.OptionsFor(scores, source, cohort.ToQueryOptions()), stage,
            "scoring the held-out rows", cancellation);
        bool isDone = end.Reason == RunEndReason.TargetReached;
        run.Log.Event(isDone ? LogLevel.Information : LogLevel.Warning, "validation", isDone
            ? $"run {run.Name}: cross-validation is complete; `fedactors results` shows the scores"
            : $"run {run.Name} has no cross-validated scores: {run.Sites.WithNames(end.Detail)}", ("run", run.Name));
    }

    private FixedCohort CohortOf(ReportedTable[] sites)
    {
        var study = new Study([], [.. sites.Select(site => site.Site)])
        {
            CellMin = SiteTable.RowsMin(
                sites.Max(site => site.Table?.CellMin ?? site.Threshold ?? DataSetRules.CellMinDefault),
                sites.Select(site => site.Table)),
            IsMasked = sites.Length >= SecAggSetting.CohortMin, Seed = run.Options.Seed,
        };
        return new FixedCohort(study, [.. sites.Select(site => site.Client.Value)], sites.Length)
        {
            Description = $"{tables.Briefs.Board.DescriptionDigest}",
        };
    }

    /// <summary>Leads a sub-run to its end.</summary>
    private async Task<RunEnd> LeadAsync(
        AggregatorHostOptions options, Stage stage, string step, CancellationToken cancellation)
    {
        // Refuse nodes that do not poll for the run's steps: they are unaware of folds and would train on all their rows.
        var unaware = new Refusal(Reasons.ColumnsFirst, "the sites are still cross-validating the model; connect again.",
            Retryable: true, RetryAfterMilliseconds: 300);
        run.Log.Event(LogLevel.Information, "validation", $"run {run.Name}: {step}", ("run", run.Name));
        run.Sites.Wait(new RunNotice.Validating(step));
        AggregatorHost host = run.Rounds.Start(
            options with { IsSteered = true, Observe = (_, happened) => Show(step, happened) },
            node => tables.Reports.IsAsking(node.Client!.Value) ? null : unaware);
        run.Sites.Announce(stage);
        RunEnd end = await host.Result.WaitAsync(cancellation);
        run.Sites.Announce(new Stage.Waiting(run.Name));
        run.Sites.CloseSessions(
            new Refusal(Reasons.RunEnded, $"{step} has ended", Retryable: true, RetryAfterMilliseconds: 100),
                Lane.NotYet("the run's next step is starting"));
        return end;
    }

    private void Show(string step, RunEvent happened)
    {
        RunNotice? notice = happened switch
        {
            RunEvent.RoundCommitted { Record.Round: var round } => new RunNotice.Validating($"{step}, after round {round}"),
            RunEvent.WaitingForMembers { Missing: [_, ..] missing } =>
                new RunNotice.Validating($"{step} is waiting for {string.Join(", ", missing.Select(run.Sites.NameOf))}"),
            RunEvent.WaitingForMembers waiting =>
                new RunNotice.Validating($"{step} is waiting for nodes: {waiting.Members} of {waiting.Needed} are connected"),
            RunEvent.RoundFailed failed => new RunNotice.AttemptFailed(
                failed.Round.Value, failed.Attempt, $"in {step}: {run.Sites.WithNames(DeclineAdvice.Explain(failed))}"),
            _ => null,
        };
        if (notice is not null)
        {
            run.Progress.Wait(notice);
        }
    }

    private byte[] Weights(string fold, SeedTask task, Sha256Digest model) => FoldModels.Pack(
        run.Lease.OpenModels(fold, task.Shape).Find(model)
        ?? throw new IOException($"the model {model.Short} of {fold} is missing from the store; run `fedactors verify` to check "
            + "the store"));
}
