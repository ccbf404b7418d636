using FedActors.Analyses.Fitters.Contests.Costs;

namespace FedActors.Sites.Admission;

/// <summary>
/// The steps of a <see cref="RunReview"/> that are specific to a run of analyses. <c>fedactors check</c> also uses them.
/// </summary>
internal sealed class StudyReview(RunDescription description, StudyPlan plan, NodeOptions options, SiteContext site)
{
    private readonly MethodCatalogue _methods = options.Federation.Methods;

    public bool MayCountOverAllSites => description.Protection.IsMasked && options.Rules.CellMinScope == ThresholdScope.AllSites;

    public AnalysisNeeds Needs => field ??= StudyNeeds.Of(plan, _methods);

    /// <summary>
    /// Returns the reason for declining the run that can be determined without reading the site's data, or null if there is no
    /// such reason.
    /// </summary>
    public RunRefusal? Validate()
    {
        if (options.SiteName is { } own && description.Sites?.Contains(own) == false)
        {
            bool mayBeLeftOut = description.Protection.IsMasked && !options.Rules.PermitsOwnSums
                && site.Approvals.FindConsent() != true;
            string hint = $". A new site is left out of masked runs until it consents with {ChangeDecisions.ConsentCommand}";
            return new RunRefusal(DeclineCause.NotListed, "it is not in run.sites",
                $"this site is not listed in the run's settings (run.sites){(mayBeLeftOut ? hint : "")}");
        }

        if (plan.Analyses.FirstOrDefault(analysis => _methods.Find(analysis.Kind) is null) is { } unknown)
        {
            string lacks = $"has not installed the analysis method \"{SafeText.Line(unknown.Kind)}\"";
            return new RunRefusal(DeclineCause.Misfit,
                $"it {lacks}", $"this node {lacks}. Specify the method's assembly in analysis-assembly, or upgrade the node");
        }

        try
        {
            return StudyPolicy.Validate(description, plan, Needs, options.Rules, out string? forOperator) is { } broken
                ? new RunRefusal(DeclineCause.Policy, forOperator!, $"policy, rule {broken.Rule}: {broken.Detail}") : null;
        }
        catch (Exception error)
        {
            // Catch all exceptions, because a user-defined analysis method may throw any type.
            string problem = error.Message.TrimEnd('.');
            return new RunRefusal(DeclineCause.Misfit,
                $"its version of the method rejects the settings{(error is AnalysisException ? $": {problem}" : "")}",
                $"the method rejects the settings: {problem}");
        }
    }

    /// <inheritdoc cref="RunData.Open"/>
    public RunData Open(DataRequest request, bool hasTrainer)
    {
        if (hasTrainer || !RunData.FollowsSchema(options) || !options.Federation.Data.IsTable)
        {
            const string Problem = "analyses require the site's data to be its own table";
            throw new DataRequestException("data.source", $"{Problem}. Set data.source to \"csv\" or \"sql\", with data.centres "
                + "= 1.", Problem);
        }

        try
        {
            return Read(request, selectsNone: false);
        }
        catch (DataRequestException error) when (error.Problem == DataProblem.NoRow && MayCountOverAllSites)
        {
            // The site adds zeros, because the other sites' masks need it.
            return Read(request with { Where = null }, selectsNone: true);
        }
    }

    /// <param name="stride">See <see cref="SiteStudy.Stride"/>.</param>
    public static SiteRows OpenRows(
        StudyPlan plan, AnalysisNeeds needs, DataOptions data, DataRequest request, TableCache? cache, int stride = 1) =>
        SiteRows.OpenForStudy(StudyNeeds.Prepare(data, plan, needs), request, needs.Columns, needs.UsesFeatures, cache, stride);

    /// <summary>Opens as many of the rows as the node has memory for.</summary>
    /// <param name="shortage">Says why the rows are a sample; null if they are not.</param>
    private SiteRows OpenFitting(DataRequest request, out int stride, out string? shortage)
    {
        (stride, shortage) = (1, null);
        DataOptions data = options.Federation.Data;
        if (!plan.IsContest)
        {
            return OpenRows(plan, Needs, data, request, site.Tables);
        }

        ContestLimits.RequireFile(data, request);
        SiteRows all = OpenRows(plan, Needs, data, request, site.Tables);
        bool fits = false;
        try
        {
            var fit = new TableFit(plan, all);
            stride = fit.ChooseStride(site.HeapBytes, FindSampleObstacle());
            fits = stride == 1;
            shortage = fits ? null : $"{fit.Describe(site.HeapBytes)}. It takes part with one in {stride} rows";
        }
        finally
        {
            (fits ? null : all)?.Dispose();
        }

        return fits ? all : OpenRows(plan, Needs, data, request, site.Tables, stride);
    }

    private string? FindSampleObstacle()
    {
        if (plan.Forecasts || Needs.SeriesColumn is not null)
        {
            return "A sample of the rows would leave gaps in the series.";
        }

        return options.Rules.PermitsOwnSums ? null : $"With {SiteConsent.Setting}, it would take part with a sample of its rows.";
    }

    private RunData Read(DataRequest request, bool selectsNone)
    {
        SiteRows rows = OpenFitting(request, out int stride, out string? shortage);
        RunData? read = null;
        try
        {
            SiteRows known = RunRows.Recognise(site.Ledgers.Record(options), rows, needsKey: true, out RecognisedRows recognised);
            read = Read(known, recognised, selectsNone);
            read.Study = read.Study! with { Stride = stride, Shortage = shortage };
            return read;
        }
        finally
        {
            (read?.Opened is null ? rows : null)?.Dispose();
        }
    }

    private RunData Read(SiteRows rows, RecognisedRows recognised, bool selectsNone)
    {
        StudyTable table = StudyTable.Read(rows, plan, Needs, permissions: options.Rules.Permissions);
        table = selectsNone ? table.Subset([]) : table;

        // The history compares studies that share a column, and a count reads none.
        string[] columns = plan.CountsPeople ? [Study.GroupColumn]
            : [.. table.Columns.Select(column => Wording.Key(column.Name)).Order(StringComparer.Ordinal)];
        bool isMasked = description.Protection.IsMasked;
        string selected = RowHistory.Digest(selectsNone ? [] : rows.Fingerprints);
        var entry = new AnsweredStudy(description.Run, selected, NameSubjects(columns), isMasked, !isMasked || UsesSite)
        {
            Rows = table.Incomplete == 0 && !plan.CountsPeople ? selected : RowHistory.Digest(table.Fingerprints),
            Revision = recognised.Revision,
        };
        string Explain(string name, string reason) =>
            table.Unreadable.FirstOrDefault(column => column.Name == name)?.Doubt?.TrimEnd('.') ?? reason;
        IEnumerable<string> skipped =
            table.Skipped.Select(column => $"column \"{column.Name}\" is skipped: {Explain(column.Name, column.Reason)}");
        IEnumerable<string> read = plan.CountsPeople ? [] : columns.Where(name => !StudyNeeds.IsSite(name));
        return new RunData
        {
            Study = new SiteStudy(table, entry), Owners = rows.Owners, Warnings = rows.Warnings,
            Known = new(recognised, recognised.FollowColumns(read, rows.ComputesColumns)),
            StudyNotes = [.. rows.Table.Profile.Notes, .. skipped, .. rows.TimeColumn is null ? [] : rows.Notes],
            Opened = description.Data is { Where: null, Derive: null } && Needs.Expressions.Count == 0 ? null : rows,
        };
    }

    /// <summary>
    /// Returns what decides which earlier studies this one is compared with. Any round of training can have other sites, so the
    /// comparison of a model that this site has trained in rounds is held only to repetitions of itself.
    /// </summary>
    private string[] NameSubjects(string[] columns) =>
        plan.ScoredRuns is [var run, ..] && new ModelFolders(site.Options.State).FindLatest(run) is [{ Record.Study: null }, ..]
            ? [$"model of {run}"]
            : columns;

    /// <summary>Adds the site-specific details of the analyses to an approval request.</summary>
    /// <param name="hasRows">False if the row filter was rejected and the study's rows were read unfiltered.</param>
    public SiteRequest Complete(SiteRequest request, SiteStudy study, StudyHistory history, bool hasRows)
    {
        string[] columns = [.. study.Table.Columns.Select(column => column.Name).Order(StringComparer.Ordinal)];
        string[] required = [.. columns.Where(name => Needs.UsesAllColumns || DataRequest.Names(Needs.Columns, name)
            || DataRequest.Names([study.Table.Options.Label ?? ""], name))];
        string[] summaries =
            [.. plan.Analyses.Select(each => _methods.Find(each.Kind)!.Needs(new AnalysisSettings(each.Settings)).Summary)];
        return request with
        {
            Columns = columns,
            Rows = hasRows ? study.Table.Rows + study.Table.Incomplete : null,
            Study = new StudyRequest(summaries, required,
                PermissionNames.Of(StudyPolicy.Required(Needs, description.Protection.IsMasked)), study.Entry.IsBySite)
            {
                CompleteRows = hasRows ? study.Table.Rows : null, EarlierSites = history.EarlierSites(study.Entry),
                RevealsOwnSums = description.AllowsCore() && SiteConsent.Read(options.Rules).IsGiven,
            },
        };
    }

    /// <summary>Returns the terms on which the run's sites may change, or null if this site needs them to be fixed.</summary>
    /// <param name="isManual">Whether a person has approved the number of sites that the description promises.</param>
    public SiteConsent? FindConsent(RunData data, bool isManual) =>
        description.AllowsCore() && !ReliesOnOtherSites(data) ? StateTerms(data, isManual) : null;

    /// <summary>Returns the terms without any rows, if the site has too few for <see cref="FindConsent"/>.</summary>
    public SiteConsent? FindIdleConsent(RunData data, bool isManual) =>
        description.AllowsCore() && data.People.All < options.Rules.CellMin && ReliesOnOtherSites(data)
            ? StateTerms(data, isManual) : null;

    /// <summary>Returns the site's terms and history, whether or not the run's sites may change.</summary>
    public SiteConsent StateTerms(RunData data, bool isManual)
    {
        SiteConsent consent = SiteConsent.Read(options.Rules);
        int approved = isManual && !consent.IsGiven ? description.Protection.UploadsMin : 1;
        return consent with
        {
            SitesMin = Math.Max(consent.SitesMin, approved),
            History = site.Ledgers.Cohorts(options).Recall(data.Study!.Entry, data.Fingerprints, data.Known?.Changes)?.History,
        };
    }

    /// <summary>Whether the site meets its threshold only with the rows of other sites, any of which could leave.</summary>
    private bool ReliesOnOtherSites(RunData data)
    {
        if (data.Study is not { Entry.CountsOverAllSites: true } study)
        {
            return false;
        }

        bool isCloseFilter = study is { Filter: not null, Entry.IsExact: false }
            && !site.Ledgers.Rows(options).IsSafeAlone(data.Fingerprints, study.Filter, data.Known?.Changes);

        // Few people and nobody must give the same description.
        return data.People.All < options.Rules.CellMin || isCloseFilter
            || data.Expressions?.Check(data.Lines, null, records: false) is not null;
    }

    private bool UsesSite => Needs.Permissions.HasFlag(SitePermissions.LeaveOneSiteOut)
        || DataRequest.Names([.. Needs.Columns, .. Needs.OptionalColumns, .. Needs.Categorical], Study.SiteColumn);
}
