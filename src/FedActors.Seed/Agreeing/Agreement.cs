namespace FedActors.Seed.Agreeing;

/// <summary>
/// Has the sites agree on how their tables are read before the first round of a run, in one epoch of this seed: they say what columns, categories and classes they have,
/// and then add up counts, means and squares in two rounds. A run that has begun goes on as it began.
/// </summary>
internal sealed class Agreement(FederationOptions run, Epoch epoch, TableRegistry desk, AgreementPorts ports, ILogger log, TimeProvider time) : IDisposable
{
    // Where the run waits for several sites it begins with them; where one is enough, people start the others a moment later.
    private static readonly TimeSpan QuietOfSeveral = TimeSpan.FromMilliseconds(100), QuietOfOne = TimeSpan.FromSeconds(1.5), LookEvery = TimeSpan.FromSeconds(1), SumMax = TimeSpan.FromMinutes(2);

    private readonly CancellationTokenSource _stopping = new();

    private readonly SemaphoreSlim _heard = new(0);
    private int _restarts;

    /// <summary>Begins; what is to be done is told to the ports.</summary>
    public void Begin() => _ = Task.Run(async () =>
    {
        try
        {
            await RunAsync();
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // Another seed leads, and begins anew.
        }
        catch (Exception error) when (!_stopping.IsCancellationRequested)
        {
            log.Event(LogLevel.Error, "columns", $"nothing is trained: the sites cannot agree on columns: {error.Message}", ("reason", error.Message));
            ports.Wait(new RunNotice.AgreementFailed(error.Message));
        }
    });

    public void Dispose() => _stopping.Cancel();

    private async Task RunAsync()
    {
        if (ports.Known(run.Name) is { Committed: > 0 } known)
        {
            run = TableTraining.AsBegun(run, known.Run);
            Schema? stored = StoredColumns.SchemaOf(known.Run).Schema;
            Train(stored, isUnscaled: stored?.Columns.Any(column => column is { FillNumber: null, FillCategory: null }) == true);
            return;
        }

        desk.Heard = () => _heard.Release();
        while (!await AgreeAsync())
        {
            _restarts++;
        }
    }

    /// <returns>False if a site has pulled out of the sums. The others then begin again, so that it has no part in their schema or scales.</returns>
    private async Task<bool> AgreeAsync()
    {
        ports.Gather();
        (IReadOnlyList<ReportedTable> sites, SchemaDraft? draft) = await GatherAsync();
        if (draft is null ? !sites.Any(site => site.HasTable) : draft.Schema.Picture is not null)
        {
            run = TableTraining.WithoutTables(run);
        }

        if (draft is null)
        {
            string[] silent = [.. sites.Where(site => site.HasTable).Select(site => site.Site)];
            log.Event(silent.Length > 0 ? LogLevel.Warning : LogLevel.Information, "columns", silent.Length > 0
                ? $"{string.Join(", ", silent)}: the policy lets out no names of columns, so that tables are taken by position as data.declared describes them, each scaled by its own rows. A wrong order is not noticed. "
                    + "Add columns and column-sums to node.policy.metrics, or write data.schema into the run's file"
                : "no site has a table; data are taken by position, as data.declared describes them");
            Train(null, isUnscaled: false);
            return true;
        }

        SayDraft(sites, draft);
        if (draft.Schema.Picture is not null)
        {
            // There is nothing to add up.
            Train(draft.Schema, isUnscaled: false);
            return true;
        }

        int giving = sites.Count(site => site.Table is { GivesSums: true });
        if (giving < Math.Max(1, QuorumChange.MaskedMin(run.Run)))
        {
            log.Event(LogLevel.Warning, "columns", $"{(giving == 0 ? "no site gives sums over its rows" : "too few sites give sums over their rows to mask them")}: each scales numbers "
                + "by its own, and the model is worse where sites differ. A site gives them if it has node.policy.cell-min rows and allows column-sums in "
                + "node.policy.metrics. Otherwise write data.schema with means and deviations.");
            Train(draft.Schema, isUnscaled: true);
            return true;
        }

        Schema complete;
        try
        {
            complete = await SumAsync(sites, draft);
        }
        catch (SiteDeclinedException error)
        {
            log.Event(LogLevel.Warning, "columns", $"the sites agree on their columns again: {error.Message}", ("reason", error.Message));
            return false;
        }
        catch (Exception error) when (!_stopping.IsCancellationRequested)
        {
            log.Event(LogLevel.Error, "columns", $"columns cannot be added up: {error.Message.TrimEnd('.')}. Each site scales numbers by its own rows.", ("reason", error.Message));
            Train(draft.Schema, isUnscaled: true);
            return true;
        }

        Train(complete, isUnscaled: false);
        return true;
    }

    /// <summary>Waits for the sites, and until what they have goes together.</summary>
    private async Task<(IReadOnlyList<ReportedTable> Sites, SchemaDraft? Draft)> GatherAsync()
    {
        desk.Gather(new RunBrief(run.Name, RunStage.Wait) { IsMasked = run.Run.Encryption is not null }, isAgain: _restarts > 0);
        string? said = null;
        int count = 0;
        long changed = time.GetTimestamp();
        while (true)
        {
            (int membersMin, int uploadsMin) = ports.Quorum?.Invoke() ?? (run.Run.MembersMin, run.Run.UploadsMin);
            int needed = Math.Max(membersMin, uploadsMin);
            IReadOnlyList<ReportedTable> sites = desk.Present;
            (count, changed) = sites.Count == count ? (count, changed) : (sites.Count, time.GetTimestamp());
            TimeSpan quiet = (needed > 1 ? QuietOfSeveral : QuietOfOne) - time.GetElapsedTime(changed);
            if (sites.Count == 0 || sites.Count + desk.Decisions.RefusedByPolicy < needed)
            {
                ports.Wait(new RunNotice.TablesMissing(sites.Count, needed, uploadsMin > membersMin, [.. desk.Misfits.Take(5)]));
            }
            else if (desk.Decisions.Any(Acceptance.Considering) || (desk.Decisions.Any(Acceptance.Waiting) && needed == 1 && ports.IsQuorumGiven?.Invoke() != true))
            {
                // A run that does not say how many sites it needs begins with all that are there, and a site that has yet to decide is there.
                ports.Wait(new RunNotice.DecisionsPending(sites.Count));
            }
            else if (quiet <= TimeSpan.Zero)
            {
                try
                {
                    (string, SiteTable)[] told = [.. sites.Where(site => site.Table is not null).Select(site => (site.Site, site.Table!))];
                    SchemaDraft? draft = told.Length == 0 ? null : new SchemaMerge(told, run.Data.Schema).Run();
                    ModelFit.Require(run, draft?.Schema);
                    return (sites, draft);
                }
                catch (AgreementException error) when (error.Message == said)
                {
                    ports.Wait(new RunNotice.TablesDiffer(said));
                }
                catch (AgreementException error)
                {
                    said = error.Message;
                    ports.Wait(new RunNotice.TablesDiffer(said));
                    log.Event(LogLevel.Error, "columns", $"nothing is trained yet: {said}", ("reason", said));
                    desk.Tell(new RunBrief(run.Name, RunStage.Wait) { Detail = said, IsRefused = true });
                }
            }

            await _heard.WaitAsync(quiet > TimeSpan.Zero ? quiet : LookEvery, _stopping.Token);
        }
    }

    private async Task<Schema> SumAsync(IReadOnlyList<ReportedTable> sites, SchemaDraft draft)
    {
        ReportedTable[] giving = [.. sites.Where(site => site.Table is { GivesSums: true })];
        int wanted = giving.Length, cellMin = giving.Max(site => site.Table!.CellMin ?? DataSetRules.CellMinDefault);
        FederationOptions sums = SumsRun.For(run, draft, epoch, wanted, _restarts) with { CellMin = cellMin };
        ports.Wait(new RunNotice.ColumnsAreAdded());

        // Sites open masked sums that start from the same model only twice: what the second round finds of tables that have not changed is known.
        bool isRepeated = sums.Run.Encryption is not null && ports.IsRepeated(sums);
        ModelVector? vector = isRepeated && await SumAsync(sums with { Run = sums.Run with { RoundsMax = 1 } }, draft, giving) is var first ? ports.SumsBefore(sums, first) : null;
        vector ??= ports.Read(sums, AddingRun.TaskOf(sums).Shape, await SumAsync(sums, draft, giving)) ?? throw new IOException("the sums are not in the store");
        FederationStatistics found = FederationStatistics.Of(new ColumnLayout(draft), vector.Values, cellMin);
        int counted = ports.Counted(sums);
        log.Event(counted < wanted ? LogLevel.Warning : LogLevel.Information, "columns", $"{found.Rows} rows of {(counted < wanted ? $"{counted} of {wanted}" : "all")} sites are counted{(counted < wanted ? ", because others were not in time" : "")}; "
            + "numbers are scaled by their means and deviations", ("rows", found.Rows), ("run", sums.Name));
        return found.Complete(draft.Schema);
    }

    /// <summary>Leads the run that adds up columns, and gives the model that it ends with.</summary>
    /// <exception cref="SiteDeclinedException">One of the sites does not take part any longer.</exception>
    private async Task<Sha256Digest> SumAsync(FederationOptions sums, SchemaDraft draft, ReportedTable[] giving)
    {
        string? byPolicy = null;
        Task<RunEnd> ending = ports.Sum(sums, AddingRun.TaskOf(sums), reason => byPolicy = reason.Contains("policy: ", StringComparison.Ordinal) ? reason : byPolicy);
        desk.Tell(new RunBrief(sums.Name, RunStage.Sum) { Schema = draft.Schema, RowsUnit = draft.RowsUnit });
        for (long began = time.GetTimestamp(); !ending.IsCompleted && time.GetElapsedTime(began) < SumMax && desk.AllGiveSums(giving);)
        {
            await Task.WhenAny(ending, Task.Delay(QuietOfSeveral, time, _stopping.Token));
            _stopping.Token.ThrowIfCancellationRequested();
        }

        // Nodes of earlier releases say that they refuse a run only when they are given a task.
        if (ending is not { IsCompletedSuccessfully: true, Result.Reason: RunEndReason.RoundsDone } && (byPolicy is not null || !desk.AllGiveSums(giving)))
        {
            throw new SiteDeclinedException(byPolicy ?? "a site has pulled out while they were added up");
        }

        RunEnd end = await ending.WaitAsync(TimeSpan.Zero, time, _stopping.Token);
        return end.Reason == RunEndReason.RoundsDone ? end.Model : throw new IOException($"adding up columns has ended early: {end.Detail}");
    }

    private void Train(Schema? schema, bool isUnscaled)
    {
        _stopping.Token.ThrowIfCancellationRequested();
        if (isUnscaled)
        {
            // The draft has orders of magnitude, which only sums need.
            schema = schema! with { Columns = [.. schema.Columns.Select(column => column with { Mean = 0, Deviation = 1 })] };
        }

        // Nodes read their rows while this seed opens the run.
        ports.Part();
        desk.Tell(new RunBrief(run.Name, RunStage.Train) { Schema = schema, IsUnscaled = isUnscaled, Model = ModelTerms.Of(run.Model), Rounds = run.Run.RoundsMax, Settings = ChangedSettings.ForRegions(run) });
        ports.Train(run with { Data = run.Data with { AgreedSchema = schema } });
    }

    private void SayDraft(IReadOnlyList<ReportedTable> sites, SchemaDraft draft)
    {
        Schema schema = draft.Schema;
        string answer = schema.Label.IsClass ? $"the classes {string.Join(", ", schema.Label.Classes.Take(10))}{(schema.Label.Classes.Count > 10 ? ", ..." : "")} of \"{schema.Label.Name}\"" : $"the number \"{schema.Label.Name}\"";
        log.Event(LogLevel.Information, "columns", $"{sites.Count(site => site.Table is not null)} sites agree on {(schema.Picture is { } picture ? $"pictures of {picture}" : $"{schema.Columns.Count} columns ({schema.FeatureCount} features)")} and {answer}",
            ("columns", schema.Columns.Count), ("features", schema.FeatureCount), ("classes", schema.Label.Classes.Count));
        IEnumerable<string> unknown = run.Data.RequestForSites.Ignored
            .Where(name => sites.All(site => site.Table is not { } table || table.Lacks?.Contains(name) == true))
            .Select(name => $"the run ignores \"{name}\", but no site offers such a column. If the name is wrong, the model uses the column that was meant");
        foreach (string note in draft.Notes.Concat(unknown))
        {
            log.Event(LogLevel.Warning, "columns", note);
        }

        string[] others = [.. sites.Where(site => !site.HasTable).Select(site => site.Site)];
        if (others.Length > 0)
        {
            log.Event(LogLevel.Warning, "columns",
                $"{string.Join(", ", others)}: of an earlier release, or without a table. Such nodes take their columns by position and scale them by their own rows; upgrade them, or make sure that their columns stand in this order: {string.Join(", ", schema.FeatureNames.Take(50))}",
                ("nodes", string.Join(", ", others)));
        }
    }
}

/// <summary>A site has pulled out while columns were added up.</summary>
internal sealed class SiteDeclinedException(string message) : Exception(message);

internal sealed record AgreementPorts
{
    /// <summary>A run as the store knows it, and how many rounds of it are committed; null where it is new.</summary>
    public required Func<string, (RegisteredRun Run, int Committed)?> Known { get; init; }

    /// <summary>Sends nodes that want to train away until the sites have said what their tables are like.</summary>
    public required Action Gather { get; init; }

    /// <summary>Leads the run that adds up columns; completes with its end. The last argument is told why each attempt has failed.</summary>
    public required Func<FederationOptions, SeedTask, Action<string>?, Task<RunEnd>> Sum { get; init; }

    public required Func<FederationOptions, ModelShape, Sha256Digest, ModelVector?> Read { get; init; }

    /// <summary>How many sites were in time for each round of that run.</summary>
    public required Func<FederationOptions, int> Counted { get; init; }

    /// <summary>Whether columns were added up before in the same way as that run does.</summary>
    public required Func<FederationOptions, bool> IsRepeated { get; init; }

    /// <summary>What an earlier run found whose first round made the same model; null where the tables have changed.</summary>
    public required Func<FederationOptions, Sha256Digest, ModelVector?> SumsBefore { get; init; }

    /// <summary>Ends the sessions of the run that adds up columns. Nodes that dial for the run itself wait from now on until it is led.</summary>
    public required Action Part { get; init; }

    /// <summary>Leads the run itself; its schema is null where columns are taken by position.</summary>
    public required Action<FederationOptions> Train { get; init; }

    public required Action<RunNotice> Wait { get; init; }

    /// <summary>How many sites the run waits for now, which an operator can change; null takes the run's own numbers.</summary>
    public Func<(int MembersMin, int UploadsMin)>? Quorum { get; init; }

    /// <summary>Whether an operator has said with how many sites the run continues.</summary>
    public Func<bool>? IsQuorumGiven { get; init; }
}
