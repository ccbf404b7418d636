namespace FedActors.Seed.Tabular.Steps;

/// <summary>Leads the rounds of an analysis run, from the first query or the journal's last record to the result.</summary>
internal sealed class ComputeStep(StepContext run, RunTables tables, StudyOptions options) : IRunStep
{
    public async Task<RunEnd?> RunAsync(CancellationToken cancellation)
    {
        (Study study, QueryOptions cohort) = (tables.Cohort!.Study, tables.Cohort.ToQueryOptions());
        StudyNewcomers? newcomers = study.Core is null ? null : new(run, tables, options, study);
        if (newcomers is not null)
        {
            (study, cohort) = (study with { Widen = newcomers.Widen }, cohort with { FindNewcomer = newcomers.FindName });
        }

        var stage = new TableStage.Computing(run.Name, study, ListEvidence(), tables.Cohort.LeftOut);
        run.Rounds.LeftOut = tables.Cohort.LeftOut?.Count ?? 0;
        StudyLines? lines = null;
        var clock = new OutlookClock(run.Time);
        IQuerySource source = options.QueriesFor(study with
        {
            Observe = report =>
            {
                run.Progress.Iterate(report);
                lines?.Observe(report);
            },
            Foresee = outlook =>
            {
                TimeLeft? left = clock.Observe(outlook);
                run.Progress.Foresee(outlook.Cost, left);
                lines?.Foresee(outlook.Cost, left);
            },
        });
        run.Progress.Fix(cohort);
        run.Lease.WhileLeading(() => Admit(study, newcomers));
        RunMeasurement? measurement = options.Run.SelectsAll ? new(run, dimension: 0) : null;
        Task<RunEnd> rounds = MainRounds.LeadAsync(run, async () =>
        {
            lines = new StudyLines(run, cohort);
            AggregatorHostOptions hosting = MainRounds.Observed(run, run.Rounds.OptionsFor(options, source, cohort),
                (now, happened) =>
                {
                    lines.Observe(now, happened);
                    measurement?.Hear(now, happened);
                });
            AggregatorHost host = run.Rounds.Start(hosting with
            {
                FollowedUp = lines.Observe, Asking = own => PlanStart(own),
            });
            run.Sites.Announce(stage);
            RunEnd end = await host.Result.WaitAsync(cancellation);
            return end.Reason == RunEndReason.TargetReached ? end with { Detail = DescribeEnd() } : end;
        }, cancellation);
        return await (measurement?.FollowAsync(rounds, cancellation) ?? rounds);
    }

    private string DescribeEnd() => options.Plan switch
    {
        { TrainsTrees: true } => "all trees have been trained",
        { TrainsModel: true, Privacy: not null } => "the private model has been trained",
        { TrainsModel: true } => "the best candidate has been trained",
        _ => StoredEnds.ComputedDetail,
    };

    /// <summary>A masked study also names its own sites, whose keys the nodes remember for later runs.</summary>
    private SiteEvidence[]? ListEvidence()
    {
        FixedCohort cohort = tables.Cohort!;
        string[] concerned = [.. (cohort.Remembered ?? []).Union(cohort.Study.IsMasked ? cohort.Study.Sites : [])];
        return concerned is [] || options.Plan.Privacy is not null
            ? null : new StoredStatements(run.Store, run.Sites.Directory).ListEvidence(concerned);
    }

    private RunOptions PlanStart(RunOptions own)
    {
        own = own with { MembersExpected = own.MembersExpected - run.Rounds.LeftOut };
        int alike = tables.Cohort!.SitesWithOneClass;
        return own with
        {
            BeginsInShifts = tables.FirstShift is not null,
            MembersExpected = own.FirstMembers > alike ? own.MembersExpected : alike + 1,
        };
    }

    private void Admit(Study study, StudyNewcomers? newcomers)
    {
        if (newcomers is not null)
        {
            tables.Briefs.Newcomers = newcomers;
            return;
        }

        run.Sites.Decisions.Restrict(study.Sites);
        tables.Briefs.Newcomers = options.Plan is { TrainsModel: true, Privacy: null } ? new LateForTrees(run, study) : null;
    }
}
