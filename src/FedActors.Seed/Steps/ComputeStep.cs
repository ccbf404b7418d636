namespace FedActors.Seed.Steps;

/// <summary>Leads the rounds of an analysis run, from the first query or the journal's last record to the result.</summary>
internal sealed class ComputeStep : IRunStep
{
    public Task RunAsync(RunScope run, CancellationToken cancellation)
    {
        (Study study, QueryOptions cohort) = (run.Cohort!.Study, run.Cohort.ToQueryOptions());
        StudyLines? lines = null;
        IQuerySource source = run.Options.QueriesFor(study with
        {
            Observe = report =>
            {
                run.Progress.Iterate(report);
                lines?.Observe(report);
            },
        });
        run.Progress.Fix(cohort);
        run.Term.WhileLeading(() => run.Lane.Tables.Decisions.Restrict(study.Sites));
        if (run.Options.Study is { TrainsModel: true, Privacy: null })
        {
            run.Term.WhileLeading(() => run.Lane.Tables.Newcomers = new LateForTrees(run, study));
        }

        return MainRounds.LeadAsync(run, async () =>
        {
            lines = new StudyLines(run, cohort);
            AggregatorHostOptions options = MainRounds.Observed(run, run.Aggregator.OptionsFor(run.Options, source, cohort),
                lines.Observe) with { FollowedUp = lines.Observe };
            AggregatorHost host = run.Aggregator.Start(options);
            run.Brief(new RunBrief(run.Name, RunStage.Compute)
            {
                Sites = study.Sites, IsMasked = study.IsMasked, Colluders = study.Privacy?.Colluders,
                HasGroups = study.Privacy?.HasGroups, Recipe = study.Recipe,
            });
            RunEnd end = await host.Result.WaitAsync(cancellation);
            string done = StoredEnds.DescribeEnd(run.Options.Study!);
            return end.Reason == RunEndReason.TargetReached ? end with { Detail = done } : end;
        }, cancellation);
    }
}
