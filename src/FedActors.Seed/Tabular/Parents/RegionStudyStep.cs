namespace FedActors.Seed.Tabular.Parents;

/// <summary>
/// A region's part in an analysis run: it fixes its own set of sites, joins the parent's cohort and forwards each query.
/// </summary>
internal sealed class RegionStudyStep(RunAbove above, StudyAbove study, StudyOptions own) : IRunStep
{
    public async Task RunAsync(RunScope run, CancellationToken cancellation)
    {
        IReadOnlyList<string> sitesAbove = await JoinCohortAsync(run, cancellation);
        QueryOptions cohort = run.Cohort!.ToQueryOptions();
        run.Progress.Fix(cohort);
        await MainRounds.LeadAsync(run, async () =>
        {
            var bridge = new RegionBridge();
            AggregatorHostOptions options =
                MainRounds.Observed(run,
                    run.Aggregator.OptionsFor(run.Options, source: null, cohort), new StudyLines(run, cohort).Observe);
            AggregatorHost host = run.Aggregator.Start(options with { Above = bridge });
            run.Brief(new RunBrief(run.Name, RunStage.Compute)
            {
                Sites = run.Cohort.Study.Sites, IsMasked = cohort.IsMasked, Region = new RegionPlacement(above.Name, sitesAbove),
            });
            await using RegionLink link = above.Join(
                run.Options, options.Task, host.Actor, bridge, misfit =>
                    host.Fail(new RunAbandonedException(misfit)), study.Approved(sitesAbove));
            return await host.Result.WaitAsync(cancellation);
        }, cancellation);
    }

    /// <exception cref="RunAbandonedException">The parent run has changed or has begun without this region.</exception>
    private async Task<IReadOnlyList<string>> JoinCohortAsync(RunScope run, CancellationToken cancellation)
    {
        using var left = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var fixing = new FixCohortStep(own);
        Task gathering = fixing.RunAsync(run, left.Token);
        try
        {
            IReadOnlyList<string> sites =
                await study.AwaitCohortAsync(gathering, () => run.Cohort?.Table, () => fixing.WaitsFor, cancellation)
                ?? throw new RunAbandonedException("the parent run has changed, or has begun without this region") { IsOutdated =
                    true };
            await gathering;
            return sites;
        }
        finally
        {
            await left.CancelAsync();
            await gathering.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
