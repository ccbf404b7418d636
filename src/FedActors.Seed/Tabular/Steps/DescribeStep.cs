namespace FedActors.Seed.Tabular.Steps;

/// <summary>
/// Collects the sites' table descriptions and merges their columns, categories and classes into one schema. A run with
/// committed rounds keeps its original schema.
/// </summary>
/// <param name="isAgain">Whether the sites have already described their tables for this run.</param>
internal sealed class DescribeStep(bool isAgain = false) : IRunStep
{
    // How long to wait for more sites after the latest site has arrived. A run that needs only one site waits longer, because
    // users often start the other sites a moment later.
    private static readonly TimeSpan QuietOfSeveral = TimeSpan.FromMilliseconds(100), QuietOfOne = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private string? _conflict;

    public async Task RunAsync(RunScope run, CancellationToken cancellation)
    {
        if (run.Store.LastEntry(run.Name) is not null && run.Store.Runs.Find(run.Name) is { } known)
        {
            Use(run, TableTraining.AsBegun(run.Options, known));
            Schema? stored = StoredColumns.SchemaOf(known).Schema;
            run.Columns = new AgreedColumns(stored, ColumnScaling.LacksScales(stored));
            return;
        }

        run.CloseSessions(TableRegistry.ColumnsFirst);
        (IReadOnlyList<ReportedTable> sites, ColumnAgreement? agreement) = await GatherAsync(run, cancellation);
        if (IsMasked(run))
        {
            string[] names = [.. sites.Select(site => site.Site).Order(StringComparer.Ordinal)];
            new EarlierCohort(CohortHistory.Empty.Add(names, [], isCore: false), []).Save(run.Store, run.Options);
        }

        SchemaDraft? draft = agreement?.Draft;
        if (draft is null ? !sites.Any(site => site.HasTable) : draft.Schema.Picture is not null)
        {
            Use(run, TableTraining.WithoutTables(run.Options));
        }

        run.Columns = agreement is null ? ByPosition(run, sites) : ColumnsOf(run, sites, agreement);
        Conclude(run, draft is null ? null : InputShape.Of(draft.Schema));
    }

    /// <summary>Records the shape, and ends a run that asked only for that or whose model was made for another.</summary>
    private static void Conclude(RunScope run, InputShape? shape)
    {
        ModelOptions model = run.Options.Model;
        if (shape is not null)
        {
            AgreedShapes.Save(run.Store, run.Plan.Options, shape);
        }

        if (model.IsShapeOnly)
        {
            run.End = shape is not null ? new RunEnd(RunEndReason.TargetReached, 0, default, $"the sites have {shape}")
                : throw new MalformedInputException("the network's inputs", "no site describes a table or images. If the code "
                    + $"loads its own data, add --set data.source=none; otherwise add {InputShape.HowToState}.");
        }
        else if (shape is not null && model.MadeFor is { } assumed && assumed != $"{shape}")
        {
            throw new MalformedInputException("the initial model", $"it was made for {assumed}, but the sites now have {shape}. "
                + "Start a new run without data.declared; its model will fit.");
        }
    }

    /// <summary>Switches to the given options. A run without tables has different defaults.</summary>
    private static void Use(RunScope run, FederationOptions options)
    {
        if (options != run.Options)
        {
            run.Present(options);
        }
    }

    /// <summary>Waits until enough sites are present and their tables are compatible.</summary>
    private async Task<(IReadOnlyList<ReportedTable> Sites, ColumnAgreement? Agreement)> GatherAsync(RunScope run,
        CancellationToken cancellation)
    {
        (TableRegistry tables, TimeProvider time) = (run.Lane.Tables, TimeProvider.System);
        var heard = new ChangeWatch(tables.Heard);
        var successor = new SuccessorCheck(run);
        run.Term.WhileLeading(() =>
        {
            tables.Gather(new RunBrief(run.Name, RunStage.Wait) { IsMasked = run.Options.Run.Encryption is not null }, isAgain);
        });
        EarlierCohort? earlier = IsMasked(run) ? EarlierCohort.Find(run.Store, run.Options) : null;
        (int count, long changed) = (0, time.GetTimestamp());
        while (true)
        {
            (int membersMin, int uploadsMin) = run.Progress.Quorum;
            int needed = Math.Max(membersMin, uploadsMin);
            IReadOnlyList<ReportedTable> sites = tables.Present;
            (count, changed) = sites.Count == count ? (count, changed) : (sites.Count, time.GetTimestamp());
            bool hasSettled = time.GetElapsedTime(changed) >= ShiftQuorum.SettleTime;
            run.FirstShift = hasSettled && IsShift(run, sites, needed) ? sites : null;
            sites = successor.Admit(run.FirstShift is null ? sites : tables.Visitors);
            successor.RequireNewcomersFit(sites);

            // Every site of a standing federation is known, so nobody else is expected.
            bool isComplete = run.Record.SitesAtSubmission > 1
                && !run.Term.Seed.Sites.Roster().Valid.Except(sites.Select(site => site.Site)).Any();
            TimeSpan quiet = (isComplete ? TimeSpan.Zero : needed > 1 || run.Record.SitesAtSubmission > 1
                ? QuietOfSeveral : QuietOfOne) - time.GetElapsedTime(changed);
            string[] owed = ListRefusing(run, (earlier?.History.ListHidden() ?? []).Except(sites.Select(site => site.Site)));
            var need = new SiteNeed([.. sites.Select(site => site.Site)]) { Core = owed };

            // A run that does not specify its number of sites also waits for sites whose approval is pending.
            string[] undecided = needed == 1 && !run.Progress.IsQuorumGiven ? tables.Decisions.With(Acceptance.Waiting) : [];
            if (Math.Max(needed, Steering.MaskedMin(run.Options.Run)) is var least && sites.Count < least)
            {
                run.Wait(
                    new RunNotice.TablesMissing(sites.Count, least, uploadsMin > membersMin, [.. tables.Misfits.Take(5)]), need);
            }
            else if (undecided.Length > 0)
            {
                run.Wait(new RunNotice.DecisionsPending(sites.Count), need with { Awaited = undecided });
            }
            else if (sites.Count < run.Expected
                || (!run.Progress.IsQuorumGiven && tables.Decisions.With(Acceptance.Considering) is [_, ..])
                || KindRequest.IsPending(run, sites))
            {
                run.Wait(new RunNotice.SitesPrepare(sites.Count), need);
            }
            else if (owed is not [])
            {
                run.Wait(new RunNotice.ConsentMissing(owed, owed), need);
            }
            else if (quiet <= TimeSpan.Zero && TryMerge(run, sites, out ColumnAgreement? agreement))
            {
                return (sites, agreement);
            }

            await heard.WaitAsync(quiet > TimeSpan.Zero ? quiet : PollInterval, cancellation);
        }
    }

    private static bool IsMasked(RunScope run) => run.Options.Run is { Encryption: not null, IsRegion: false };

    /// <summary>Returns the absent sites that have said no to masked results without them, and may still come.</summary>
    private static string[] ListRefusing(RunScope run, IEnumerable<string> absent)
    {
        (SiteDirectory directory, SiteDecisions answers) = (run.Term.Seed.Sites, run.Lane.Tables.Decisions);
        var decisions = new Lazy<ChangeDecisions>(() => new StoredStatements(run.Store, directory).ReadDecisions(run.Options));
        return [.. absent.Except(directory.Revoked).Except(answers.Lost)
            .Where(site => !answers.IsOutsider(site) && decisions.Value.FindAnswer(site) == false)];
    }

    /// <summary>Whether enough sites have described their tables in turn, and the present ones may begin alone.</summary>
    private static bool IsShift(RunScope run, IReadOnlyList<ReportedTable> present, int needed) =>
        present.Count < needed && run.Lane.Tables.Visitors.Count >= needed && run.Options.Validation is null
        && present.Count >= run.Progress.SmallestShift && present.Count >= Steering.MaskedMin(run.Options.Run)
        && !present.Any(site => site.Table?.SitesMin > present.Count);

    /// <param name="agreement">Null if no site has described a table.</param>
    private bool TryMerge(RunScope run, IReadOnlyList<ReportedTable> sites, out ColumnAgreement? agreement)
    {
        try
        {
            (string, SiteTable)[] described =
                [.. sites.Where(site => site.Table is not null).Select(site => (site.Site, site.Table!))];
            agreement = described is [] ? null : ColumnAgreement.Reach(run.Options, described);
            return true;
        }
        catch (AgreementException error)
        {
            if (error.IsOfSettings)
            {
                throw new MalformedInputException($"run {run.Name}", error.Message);
            }

            run.Wait(new RunNotice.TablesDiffer(error.Message),
                new([.. sites.Select(site => site.Site)]) { Obstacle = WaitReason.Tables });
            if (error.Message != _conflict)
            {
                _conflict = error.Message;
                run.Log.Event(LogLevel.Error, "columns", $"training cannot begin: {_conflict}", ("reason", _conflict));
                run.Brief(new RunBrief(run.Name, RunStage.Wait) { Detail = _conflict, IsRefused = true });
            }

            agreement = null;
            return false;
        }
    }

    private static AgreedColumns ByPosition(RunScope run, IReadOnlyList<ReportedTable> sites)
    {
        string[] silent = [.. sites.Where(site => site.HasTable).Select(site => site.Site)];
        run.Log.Event(silent.Length > 0 ? LogLevel.Warning : LogLevel.Information, "columns", silent.Length > 0
            ? ColumnAgreement.ExplainPositions(silent)
            : "no site has a table; inputs are matched by position (see data.declared)");
        return new AgreedColumns(null);
    }

    private static AgreedColumns ColumnsOf(RunScope run, IReadOnlyList<ReportedTable> sites, ColumnAgreement agreement)
    {
        SchemaDraft draft = agreement.Draft;
        SeriesWarnings.Save(run.Store, run.Name, agreement.SeriesWarning);
        StoredChecks.Save(run.Store, run.Name, agreement.Checks);
        KindRequest.KeepTable(run, sites);
        LogAgreement(run, sites, agreement);
        if (draft.Schema.Picture is not null)
        {
            return new AgreedColumns(draft.Schema);
        }

        ReportedTable[] giving = [.. (run.FirstShift ?? sites).Where(site => site.Table is { GivesSums: true })];
        if (ColumnScaling.ValidateCount(run.Options.Run, giving.Length) is not { } warning)
        {
            return AgreedColumns.Unscaled(draft) with { Draft = draft, Giving = giving };
        }

        run.Log.Event(LogLevel.Warning, "columns", warning);
        return AgreedColumns.Unscaled(draft);
    }

    private static void LogAgreement(RunScope run, IReadOnlyList<ReportedTable> sites, ColumnAgreement agreement)
    {
        SchemaDraft draft = agreement.Draft;
        (Schema schema, IReadOnlyList<string> classes) = (draft.Schema, draft.Schema.Label.Classes);
        string inputs = schema.Picture is { } picture ? $"images of {picture}"
            : $"{schema.Columns.Count} columns ({schema.FeatureCount} features)";
        int described = sites.Count(site => site.Table is not null);
        string answer = schema.Label.IsClass
            ? $"the classes {string.Join(", ", classes.Take(10))}{(classes.Count > 10 ? ", ..." : "")} of \"{schema.Label.Name}\""
            : $"the numeric label \"{schema.Label.Name}\"";
        run.Log.Event(LogLevel.Information, "columns",
            $"{(described == 1 ? "1 site has" : $"{described} sites agree on")} {inputs} and {answer}",
            ("columns", schema.Columns.Count), ("features", schema.FeatureCount), ("classes", classes.Count));

        // The draft's notes include its findings.
        IEnumerable<string> findings = Finding.DescribeAll([.. agreement.Checks.ListFindings(schema).Except(draft.Findings)]);
        foreach (string note in draft.Notes.Concat(findings).Append(agreement.SeriesWarning).OfType<string>())
        {
            run.Log.Event(draft.Remarks.Contains(note) ? LogLevel.Information : LogLevel.Warning, "columns", note);
        }

        if (string.Join(", ", sites.Where(site => !site.HasTable).Select(site => site.Site)) is { Length: > 0 } others)
        {
            run.Log.Event(LogLevel.Warning, "columns",
                $"{others}: the node runs an earlier release or has no table. Such nodes match columns by position and scale "
                + "them using only their own rows; upgrade them, or make sure that their columns are in this order: "
                    + string.Join(", ", schema.FeatureNames.Take(50)),
                ("nodes", others));
        }
    }
}
