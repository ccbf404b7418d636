namespace FedActors.Seed.Tabular.Steps;

/// <summary>
/// Aggregates the counts, means and sums of squares of the sites' columns in two rounds, and adds the resulting scaling to the
/// schema.
/// </summary>
/// <param name="turns">One lock for each leadership term and schema, which all runs share.</param>
internal sealed class SumColumnsStep(StepContext run, RunTables tables, ConcurrentDictionary<string, SemaphoreSlim> turns)
    : IRunStep
{
    private static readonly TimeSpan SumMax = TimeSpan.FromMinutes(2);

    private static readonly Refusal SumsFirst = new(
        Reasons.ColumnsFirst, "the sites are still computing their column statistics; connect again.", Retryable: true,
        RetryAfterMilliseconds: 200);

    public async Task<RunEnd?> RunAsync(CancellationToken cancellation)
    {
        while (tables.Columns is { Draft: { } draft, Giving: var giving })
        {
            try
            {
                tables.Columns = new AgreedColumns(await CompleteAsync(draft, giving, cancellation));
            }
            catch (SiteDeclinedException error)
            {
                // Start again without the site that declined, so that it does not affect the schema or the scales.
                run.Log.Event(LogLevel.Warning, "columns", $"restarting the comparison of the sites' columns: {error.Message}",
                    ("reason", error.Message));
                _ = run.Rounds.StopAsync("the comparison of the sites' columns is restarting");
                await new DescribeStep(run, tables, isAgain: true).RunAsync(cancellation);
                continue;
            }
            catch (AgreementException error)
            {
                throw ScarceClassCheck.Refuse(run, error);
            }
            catch (Exception error) when (error is not StoreException && !cancellation.IsCancellationRequested)
            {
                run.Log.Event(LogLevel.Error, "columns",
                    $"the sites' column statistics cannot be added up: {error.Message.TrimEnd('.')}. Each site scales numeric "
                    + "columns using only its own rows.",
                    ("reason", error.Message));
                ScarceClassCheck.CheckUncounted(run, draft, giving);
                tables.Columns = AgreedColumns.WithoutSums(draft);
            }

            run.Sites.CloseSessions(
                new Refusal(Reasons.RunEnded, "the column sums are complete", Retryable: true,
                    RetryAfterMilliseconds: 100),
                Lane.NotYet("the run is starting"));
        }

        return null;
    }

    private async Task<Schema> CompleteAsync(SchemaDraft draft, IReadOnlyList<ReportedTable> giving,
        CancellationToken cancellation)
    {
        int wanted = giving.Count;
        var scaling = new ColumnScaling(draft, [.. giving.Select(site => site.Table!)]);
        int restarts = Enumerable.Range(0, int.MaxValue)
            .First(count => run.Store.Records.Find(SumsRun.NameFor(run.Name, run.Lease.Epoch, count)) is null);
        FederationOptions sums =
            SumsRun.For(run.Options, draft, run.Lease.Epoch, wanted, restarts) with { CellMin = scaling.RowsMin };
        run.Lease.AddSubRun(sums.Name, RunKind.ColumnSums);
        run.Sites.Wait(new RunNotice.ColumnsAreAdded());

        ModelVector totals = await (sums.Run.Encryption is null
            ? TotalsAsync(sums, draft, giving, cancellation)
            : MaskedTotalsAsync(sums, draft, giving, cancellation));
        FederationStatistics found = scaling.Read(totals.Values);
        int counted = StoredColumns.SitesOf(run.Store, sums.Run.RunId);
        string asked = tables.FirstShift is null ? "all sites" : "the sites of the present shift";
        string sites = counted < wanted ? $"{counted} of {wanted} sites (the others were late)" : asked;
        string scales = draft.LacksScales ? "; numeric columns are scaled by the pooled means and standard deviations" : "";
        run.Log.Event(counted < wanted ? LogLevel.Warning : LogLevel.Information, "columns",
            $"the column statistics cover {found.Rows} rows from {sites}{scales}", ("rows", found.Rows), ("run", sums.Name));
        bool isComplete = counted >= tables.Reports.Visitors.Count(site => site.Table is not null);
        (ScarceValues? scarce, Finding[] findings) = scaling.FindScarce(totals.Values, found, run.Options.Model, isComplete);
        ScarceClassCheck.Report(run, findings);
        Schema scaled = found.Complete(draft.Schema);
        scaled = tables.FirstShift is null ? scaled : ScaleConstants(scaled, found, draft.Schema);
        scaled = draft.Settle(found.UniteVectors(scaled, run.Options.Model), scarce);
        if (scaling.FindClipping(totals.Values, scaled, run.Options.Model.Kind) is { } clipping)
        {
            StoredChecks.Save(run.Store, run.Name, StoredChecks.Load(run.Store, run.Name).Add(clipping));
            run.Log.Event(LogLevel.Warning, "columns", clipping.Describe());
        }

        return scaled;
    }

    /// <summary>A column that is constant or empty in one shift may vary in another, so it keeps the draft's scale.</summary>
    private static Schema ScaleConstants(Schema scaled, FederationStatistics found, Schema draft) => scaled with
    {
        Columns = [.. scaled.Columns.Select((column, place) => column.HasCategories || found.Columns[place].Deviation > 0
            ? column : column with { Deviation = draft.Columns[place].Deviation })],
    };

    /// <summary>
    /// Returns the column totals from secure aggregation. Sites help to unmask at most two sums that start from the same model,
    /// so runs with the same columns compute their sums one at a time. If the first round shows that the tables are unchanged,
    /// the second round's result is reused from the store.
    /// </summary>
    private async Task<ModelVector> MaskedTotalsAsync(
        FederationOptions sums, SchemaDraft draft, IReadOnlyList<ReportedTable> giving,
        CancellationToken cancellation)
    {
        SemaphoreSlim turn = turns.GetOrAdd($"{run.Lease.Epoch} {SchemaJson.Write(draft.Schema)}", _ => new SemaphoreSlim(1));
        await turn.WaitAsync(cancellation);
        try
        {
            ModelVector? known = null;
            if (StoredColumns.IsRepeated(sums, run.Store))
            {
                Sha256Digest first =
                    await SumAsync(sums with { Run = sums.Run with { RoundsMax = 1 } }, draft, giving, cancellation);
                known = StoredColumns.SumsBefore(sums, first, run.Store);
            }

            return known ?? await TotalsAsync(sums, draft, giving, cancellation);
        }
        finally
        {
            turn.Release();
        }
    }

    private async Task<ModelVector> TotalsAsync(
        FederationOptions sums, SchemaDraft draft, IReadOnlyList<ReportedTable> giving,
        CancellationToken cancellation) =>
        StoredColumns.Read(run.Store, await SumAsync(sums, draft, giving, cancellation))
            ?? throw new IOException("the sums are not in the store");

    /// <summary>Leads the rounds that sum the columns, and returns the digest of the totals.</summary>
    /// <exception cref="SiteDeclinedException">One of the sites no longer takes part.</exception>
    private async Task<Sha256Digest> SumAsync(
        FederationOptions sums, SchemaDraft draft, IReadOnlyList<ReportedTable> giving,
        CancellationToken cancellation)
    {
        string? byPolicy = null;
        AggregatorHostOptions options = run.Rounds.OptionsFor(sums, AddingRun.TaskOf(sums)) with
        {
            Observe = (_, happened) =>
            {
                if (happened is RunEvent.RoundFailed failed)
                {
                    var notice = new RunNotice.ColumnsNotAdded(run.Sites.WithNames(failed.Reason));
                    run.Progress.Wait(notice);
                    byPolicy = failed.Refusal is { IsOfPolicy: true } ? notice.Reason : byPolicy;
                    run.Log.Event(failed.Attempt == 1 ? LogLevel.Warning
                        : LogLevel.Debug, "columns", notice.Cause, ("reason", notice.Reason));
                }
            },
        };
        Task<RunEnd> ending =
            run.Rounds.Start(options, node => tables.Reports.GivesSums(node.Client!.Value) ? null : SumsFirst).Result;
        run.Sites.Announce(new TableStage.SummingColumns(sums.Name, draft));
        ChangeWatch heard = run.Sites.Watch();
        long began = run.Time.GetTimestamp();
        while (!ending.IsCompleted && tables.Reports.AllGiveSums(giving)
            && SumMax - run.Time.GetElapsedTime(began) is { Ticks: > 0 } left)
        {
            await Task.WhenAny(ending, heard.WaitAsync(left, cancellation));
            cancellation.ThrowIfCancellationRequested();
        }

        // Also check for refusals by policy, because nodes of earlier releases report them only when they receive a task.
        bool isDone = ending is { IsCompletedSuccessfully: true, Result.Reason: RunEndReason.RoundsDone };
        if (!isDone && (byPolicy is not null || !tables.Reports.AllGiveSums(giving)))
        {
            throw new SiteDeclinedException(byPolicy ?? "a site withdrew while the columns were being summed");
        }

        RunEnd end = await ending.WaitAsync(TimeSpan.Zero, cancellation);
        return end.Reason == RunEndReason.RoundsDone ? end.Model
            : throw new IOException($"summing the columns ended early: {end.Detail}");
    }

    private sealed class SiteDeclinedException(string message) : Exception(message);
}
