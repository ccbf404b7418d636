namespace FedActors.Seed.Tabular.Steps;

/// <summary>
/// Collects the sites' table descriptions and merges their columns, categories and classes into one schema. A run with
/// committed rounds keeps its original schema.
/// </summary>
/// <param name="isAgain">Whether the sites have already described their tables for this run.</param>
internal sealed class DescribeStep(StepContext run, RunTables tables, bool isAgain = false) : IRunStep
{
    // How long to wait for more sites after the latest site has arrived. A run without a number of sites waits longer,
    // because users often start the other sites a moment later.
    private static readonly TimeSpan QuietOfSeveral = TimeSpan.FromMilliseconds(100), QuietOfOne = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private string? _conflict;

    public async Task<RunEnd?> RunAsync(CancellationToken cancellation)
    {
        if (run.Store.LastEntry(run.Name) is not null && run.Store.Runs.Find(run.Name) is { } known)
        {
            Use(TableTraining.AsBegun(run.Options, known));
            Schema? stored = StoredColumns.SchemaOf(known).Schema;
            tables.Columns = new AgreedColumns(stored, ColumnScaling.LacksScales(run.Options, stored));
            return null;
        }

        run.Sites.CloseSessions(BriefAnnouncer.ColumnsFirst);
        (IReadOnlyList<ReportedTable> sites, ColumnAgreement? agreement) = await GatherAsync(cancellation);
        if (IsMasked())
        {
            string[] names = [.. sites.Select(site => site.Site).Order(StringComparer.Ordinal)];
            new EarlierCohort(CohortHistory.Empty.Add(names, [], isCore: false), []).Save(run.Store, run.Options);
        }

        SchemaDraft? draft = agreement?.Draft;
        Schema? stated = run.Options.Data.StatedSchema;
        bool lacksTables = draft is null ? !sites.Any(site => site.HasTable) : draft.Schema.Picture is not null;
        if (lacksTables && stated is null)
        {
            Use(TableTraining.WithoutTables(run.Options));
        }

        tables.Columns = (agreement, stated) switch
        {
            (not null, _) => ColumnsOf(sites, agreement),
            (_, not null) => new AgreedColumns(stated),
            _ => ByPosition(sites),
        };
        return Conclude(draft is null ? null : InputShape.Of(draft.Schema));
    }

    /// <summary>Records the shape, and ends a run that asked only for that or whose model was made for another.</summary>
    private RunEnd? Conclude(InputShape? shape)
    {
        ModelOptions model = run.Options.Model;
        if (shape is not null)
        {
            AgreedShapes.Save(run.Store, run.Plan.Options, shape);
        }

        if (model.IsShapeOnly)
        {
            return shape is not null ? new RunEnd(RunEndReason.TargetReached, 0, default, $"the sites have {shape}")
                : throw new MalformedInputException("the network's inputs", "no site describes a table or images. If the code "
                    + $"loads its own data, add --set data.source=none; otherwise add {InputShape.HowToState}.");
        }

        if (shape is not null && model.MadeFor is { } assumed && assumed != $"{shape}")
        {
            throw new MalformedInputException("the initial model", $"it was made for {assumed}, but the sites now have {shape}. "
                + "Start a new run without data.declared; its model will fit.");
        }

        return null;
    }

    /// <summary>Switches to the given options. A run without tables has different defaults.</summary>
    private void Use(FederationOptions options)
    {
        if (options != run.Options)
        {
            run.Use(options);
        }
    }

    /// <summary>Waits until enough sites are present and their tables are compatible.</summary>
    private async Task<(IReadOnlyList<ReportedTable> Sites, ColumnAgreement? Agreement)> GatherAsync(
        CancellationToken cancellation)
    {
        TimeProvider time = run.Time;
        ChangeWatch heard = run.Sites.Watch();
        var successor = new SuccessorCheck(run);
        run.Sites.Announce(new TableStage.Describing(run.Name, IsMasked: run.Options.Run.Encryption is not null, isAgain));
        EarlierCohort? earlier = IsMasked() ? EarlierCohort.Find(run.Store, run.Options) : null;
        (int count, long changed) = (0, time.GetTimestamp());
        while (true)
        {
            (int membersMin, int uploadsMin) = run.Progress.Quorum;
            int needed = Math.Max(membersMin, uploadsMin);
            bool isCountOpen = membersMin == 1 && uploadsMin <= CountDefaultQuorum();
            IReadOnlyList<ReportedTable> sites = tables.Reports.Present;
            (count, changed) = sites.Count == count ? (count, changed) : (sites.Count, time.GetTimestamp());
            bool hasSettled = time.GetElapsedTime(changed) >= ShiftQuorum.SettleTime;
            tables.FirstShift = hasSettled && IsShift(sites, needed) ? sites : null;
            sites = successor.Admit(tables.FirstShift is null ? sites : tables.Reports.Visitors);
            bool areCompared = !tables.Briefs.Values.IsPending(sites);
            successor.RequireNewcomersFit(areCompared ? sites : []);

            // Every site of a standing federation is known, so nobody else is expected.
            bool isComplete = run.Record.SitesAtSubmission > 1
                && !run.Sites.Directory.Roster().Valid.Except(sites.Select(site => site.Site)).Any();
            TimeSpan quiet = (isComplete ? TimeSpan.Zero : !isCountOpen || run.Record.SitesAtSubmission > 1
                ? QuietOfSeveral : QuietOfOne) - time.GetElapsedTime(changed);
            string[] owed = ListRefusing((earlier?.History.ListHidden() ?? []).Except(sites.Select(site => site.Site)));
            var need = new SiteNeed([.. sites.Select(site => site.Site)]) { Core = owed };

            // A run that does not specify its number of sites also waits for sites whose approval is pending.
            string[] undecided = isCountOpen && !run.Progress.IsQuorumGiven ? run.Sites.Decisions.With(Acceptance.Waiting) : [];
            if (Math.Max(needed, Steering.MaskedMin(run.Options.Run)) is var least && sites.Count < least)
            {
                string[] misfits = [.. tables.Reports.Misfits.Take(5)];
                run.Sites.Wait(new RunNotice.TablesMissing(sites.Count, least, uploadsMin > membersMin, misfits), need);
            }
            else if (undecided.Length > 0)
            {
                run.Sites.Wait(new RunNotice.DecisionsPending(sites.Count), need with { Awaited = undecided });
            }
            else if (sites.Count < run.Sites.Expected || !areCompared
                || (!run.Progress.IsQuorumGiven && run.Sites.Decisions.With(Acceptance.Considering) is [_, ..])
                || KindRequest.IsPending(run, tables, sites))
            {
                run.Sites.Wait(new RunNotice.SitesPrepare(sites.Count), need);
            }
            else if (owed is not [])
            {
                run.Sites.Wait(new RunNotice.ConsentMissing(owed, owed), need);
            }
            else if (quiet <= TimeSpan.Zero && TryMerge(sites, out ColumnAgreement? agreement))
            {
                return (sites, agreement);
            }

            await heard.WaitAsync(quiet > TimeSpan.Zero ? quiet : PollInterval, cancellation);
        }
    }

    private int CountDefaultQuorum() => run.Options.Run.Encryption is { FollowsQuorum: true } ? SecAggSetting.PairSize : 1;

    private bool IsMasked() => run.Options.Run is { Encryption: not null, IsRegion: false };

    /// <summary>Returns the absent sites that have said no to masked results without them, and may still come.</summary>
    private string[] ListRefusing(IEnumerable<string> absent)
    {
        (SiteDirectory directory, SiteDecisions answers) = (run.Sites.Directory, run.Sites.Decisions);
        var decisions = new Lazy<ChangeDecisions>(() => new StoredStatements(run.Store, directory).ReadDecisions(run.Options));
        return [.. absent.Except(directory.Revoked).Except(answers.Lost)
            .Where(site => !answers.IsOutsider(site) && decisions.Value.FindAnswer(site) == false)];
    }

    /// <summary>Whether enough sites have described their tables in turn, and the present ones may begin alone.</summary>
    private bool IsShift(IReadOnlyList<ReportedTable> present, int needed) =>
        present.Count < needed && tables.Reports.Visitors.Count >= needed && run.Options.Validation is null
        && present.Count >= run.Progress.SmallestShift && present.Count >= Steering.MaskedMin(run.Options.Run)
        && !present.Any(site => site.Table?.SitesMin > present.Count);

    /// <param name="agreement">Null if no site has described a table.</param>
    private bool TryMerge(IReadOnlyList<ReportedTable> sites, out ColumnAgreement? agreement)
    {
        try
        {
            (string, SiteTable)[] described =
                [.. sites.Where(site => site.Table is not null).Select(site => (site.Site, site.Table!))];
            if (run.Options.Data.Schema is null && !sites.Any(site => site.HasTable))
            {
                UnknownColumns.Require(run.Options, tables: [], columns: []);
            }

            agreement = described is [] ? null : ColumnAgreement.Reach(run.Options, described);
            return true;
        }
        catch (AgreementException error)
        {
            if (error.IsOfSettings)
            {
                throw new MalformedInputException($"run {run.Name}", error.Message);
            }

            run.Sites.Wait(new RunNotice.TablesDiffer(error.Message),
                new([.. sites.Select(site => site.Site)]) { Obstacle = WaitReason.Tables });
            if (error.Message != _conflict)
            {
                _conflict = error.Message;
                run.Log.Event(LogLevel.Error, "columns", $"training cannot begin: {_conflict}", ("reason", _conflict));
                run.Sites.Announce(new TableStage.InConflict(run.Name, _conflict));
            }

            agreement = null;
            return false;
        }
    }

    private AgreedColumns ByPosition(IReadOnlyList<ReportedTable> sites)
    {
        string[] silent = [.. sites.Where(site => site.HasTable).Select(site => site.Site)];
        run.Log.Event(silent.Length > 0 ? LogLevel.Warning : LogLevel.Information, "columns", silent.Length > 0
            ? ColumnAgreement.ExplainPositions(silent)
            : "no site has a table; inputs are matched by position (see data.declared)");
        return new AgreedColumns(null);
    }

    private AgreedColumns ColumnsOf(IReadOnlyList<ReportedTable> sites, ColumnAgreement agreement)
    {
        SchemaDraft draft = agreement.Draft;
        SeriesWarnings.Save(run.Store, run.Name, agreement.SeriesWarning);
        StoredChecks.Save(run.Store, run.Name, agreement.Checks);
        KindRequest.KeepTable(run, tables, sites);
        LogAgreement(sites, agreement);
        if (!draft.NeedsSums)
        {
            return AgreedColumns.WithoutSums(draft);
        }

        ReportedTable[] giving = [.. (tables.FirstShift ?? sites).Where(site => site.Table is { GivesSums: true })];
        if (ColumnScaling.ValidateCount(run.Options.Run, giving.Length) is not { } warning)
        {
            return AgreedColumns.WithoutSums(draft) with { Draft = draft, Giving = giving };
        }

        if (draft.LacksScales)
        {
            run.Log.Event(LogLevel.Warning, "columns", warning);
        }

        ScarceClassCheck.CheckUncounted(run, draft, sites);
        return AgreedColumns.WithoutSums(draft);
    }

    private void LogAgreement(IReadOnlyList<ReportedTable> sites, ColumnAgreement agreement)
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
        IEnumerable<string> findings =
            agreement.Checks.ListFindings(schema).Except(draft.Findings).Select(finding => finding.Describe());
        foreach (string note in draft.Notes.Concat(findings).Append(agreement.SeriesWarning).OfType<string>())
        {
            run.Log.Event(draft.Remarks.Contains(note) ? LogLevel.Information : LogLevel.Warning, "columns", note);
        }

        if (string.Join(", ", sites.Where(site => !site.HasTable).Select(site => site.Site)) is { Length: > 0 } others)
        {
            run.Log.Event(LogLevel.Warning, "columns",
                $"{others}: the node has no table. Such nodes match columns by position and scale "
                + "them using only their own rows; make sure that their columns are in this order: "
                    + string.Join(", ", schema.FeatureNames.Take(50)),
                ("nodes", others));
        }
    }
}
