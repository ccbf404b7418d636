namespace FedActors.Seed.Tabular.Steps;

/// <summary>Leads the rounds of an analysis run, from the first query or the journal's last record to the result.</summary>
internal sealed class ComputeStep(StudyOptions options) : IRunStep
{
    public Task RunAsync(RunScope run, CancellationToken cancellation)
    {
        (Study study, QueryOptions cohort) = (run.Cohort!.Study, run.Cohort.ToQueryOptions());
        StudyNewcomers? newcomers = study.Core is null ? null : new(run, options, study);
        if (newcomers is not null)
        {
            (study, cohort) = (study with { Widen = newcomers.Widen }, cohort with { FindNewcomer = newcomers.FindName });
        }

        RunBrief brief = RunBrief.ForStudy(run.Name, study) with { Evidence = ListEvidence(run), LeftOut = run.Cohort.LeftOut };
        run.Aggregator.LeftOut = run.Cohort.LeftOut?.Count ?? 0;
        StudyLines? lines = null;
        var clock = new OutlookClock(TimeProvider.System);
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
        run.Term.WhileLeading(() => Admit(run, study, newcomers));
        RunMeasurement? measurement = options.Run.SelectsAll ? new(run, dimension: 0) : null;
        Task rounds = MainRounds.LeadAsync(run, async () =>
        {
            lines = new StudyLines(run, cohort);
            AggregatorHostOptions hosting = MainRounds.Observed(run, run.Aggregator.OptionsFor(options, source, cohort),
                (now, happened) =>
                {
                    lines.Observe(now, happened);
                    measurement?.Hear(now, happened);
                });
            AggregatorHost host = run.Aggregator.Start(hosting with
            {
                FollowedUp = lines.Observe, Asking = own => PlanStart(run, own),
            });
            run.Brief(brief);
            RunEnd end = await host.Result.WaitAsync(cancellation);
            string done = StoredEnds.DescribeEnd(options.Plan);
            return end.Reason == RunEndReason.TargetReached ? end with { Detail = done } : end;
        }, cancellation);
        return measurement?.FollowAsync(rounds, cancellation) ?? rounds;
    }

    /// <summary>A masked study also names its own sites, whose keys the nodes remember for later runs.</summary>
    private SiteEvidence[]? ListEvidence(RunScope run)
    {
        FixedCohort cohort = run.Cohort!;
        string[] concerned = [.. (cohort.Remembered ?? []).Union(cohort.Study.IsMasked ? cohort.Study.Sites : [])];
        return concerned is [] || options.Plan.Privacy is not null
            ? null : new StoredStatements(run.Store, run.Term.Seed.Sites).ListEvidence(concerned);
    }

    private static RunOptions PlanStart(RunScope run, RunOptions own)
    {
        own = own with { MembersExpected = own.MembersExpected - run.Aggregator.LeftOut };
        int alike = run.Cohort!.SitesWithOneClass;
        return own with
        {
            BeginsInShifts = run.FirstShift is not null,
            MembersExpected = own.FirstMembers > alike ? own.MembersExpected : alike + 1,
        };
    }

    private void Admit(RunScope run, Study study, StudyNewcomers? newcomers)
    {
        TableRegistry tables = run.Lane.Tables;
        if (newcomers is not null)
        {
            tables.Newcomers = newcomers;
            return;
        }

        tables.Decisions.Restrict(study.Sites);
        tables.Newcomers = options.Plan is { TrainsModel: true, Privacy: null } ? new LateForTrees(run, study) : null;
    }
}
