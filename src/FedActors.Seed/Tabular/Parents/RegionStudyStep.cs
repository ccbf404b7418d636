namespace FedActors.Seed.Tabular.Parents;

/// <summary>
/// A region's part in an analysis run: it fixes its own set of sites, joins the parent's cohort and forwards each query.
/// </summary>
internal sealed class RegionStudyStep(StepContext run, RunAbove above, StudyAbove study, StudyOptions own) : IRunStep
{
    private readonly RunTables _tables = new(run);

    public async Task<RunEnd?> RunAsync(CancellationToken cancellation)
    {
        IReadOnlyList<string> sitesAbove = await JoinCohortAsync(cancellation);
        QueryOptions cohort = _tables.Cohort!.ToQueryOptions();
        run.Progress.Fix(cohort);
        return await MainRounds.LeadAsync(run, async () =>
        {
            var bridge = new RegionBridge();
            AggregatorHostOptions options =
                MainRounds.Observed(run,
                    run.Rounds.OptionsFor(run.Options, source: null, cohort), new StudyLines(run, cohort).Observe);
            AggregatorHost host = run.Rounds.Start(options with { Above = bridge });
            run.Sites.Announce(new TableStage.ComputingInRegion(
                run.Name, _tables.Cohort.Study.Sites, cohort.IsMasked, new RegionPlacement(above.Name, sitesAbove)));
            await using RegionLink link = above.Join(
                run.Options, options.Task, host.Actor, bridge, misfit =>
                    host.Fail(new RunAbandonedException(misfit)), study.Approved(sitesAbove));
            return await host.Result.WaitAsync(cancellation);
        }, cancellation);
    }

    /// <exception cref="RunAbandonedException">The parent run has changed or has begun without this region.</exception>
    private async Task<IReadOnlyList<string>> JoinCohortAsync(CancellationToken cancellation)
    {
        using var left = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var fixing = new FixCohortStep(run, _tables, own);
        Task gathering = fixing.RunAsync(left.Token);
        try
        {
            IReadOnlyList<string> sites =
                await study.AwaitCohortAsync(gathering, () => _tables.Cohort?.Table, () => fixing.WaitsFor, cancellation)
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
