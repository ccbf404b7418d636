using FedActors.Analyses.StatisticalMethods.Preparation;
using FedActors.Core.Projects;

using FedActors.Analyses.SiteModels;

namespace FedActors.Sites.Admission;

/// <summary>
/// Reviews a run for a site. It checks, in this order: the data set, the project, the policy, the code, the run limit, the data,
/// the approval, and overlap with the rows of earlier runs.
/// </summary>
/// <param name="lane">The name of the concurrent run; empty for the run queue.</param>
internal sealed class RunReview(SiteContext site, string lane, ILogger log, CodeFetch? fetch = null)
{
    // The same message is used if the filter selects no rows, too few rows, or rows too similar to an earlier selection.
    // Distinguishing these cases would disclose information about a few rows.
    private const string FilterRefused =
        "the run selects too few rows at that site, or the selection is too similar to that of an earlier run "
        + "(node.policy.cell-min); change data.where";

    private StudyReview? _study;
    private ProjectReview? _project;
    private BroughtCode? _code;
    private RowHistory.RowClaim? _claim;

    /// <inheritdoc cref="RunBrief.LastRun"/>
    public string? LastRun { get; init; }

    public SiteRun Examine(string run, RunDescription? description, bool hasPlace = true)
    {
        SiteRun part = Review(run, description, hasPlace);
        (part.Project, part.Code, part.Ledgers) = (_project, part.IsReady ? _code : null, site.Ledgers);
        (part.Claim is null ? _claim : null)?.Dispose();
        return part;
    }

    private SiteRun Review(string run, RunDescription? description, bool hasPlace)
    {
        string? name = description?.Data.Set;
        NodeOptions? options;
        try
        {
            options = site.OpenDataSet(name);
        }
        catch (HoconException error)
        {
            return new(run, description, site.Options) { Refusal = RunRefusal.OfData(error, site.Options.Rules) };
        }

        if (options is null)
        {
            string lacks = name is null ? "no default data set, and the run does not specify one in "
                + "data.set" : $"no data set named {name}";
            return new(run, description, site.Options)
            {
                Refusal = new(DeclineCause.NoDataSet, $"it offers {lacks}", $"this site offers {lacks}. See node.data-sets"),
            };
        }

        if (SettingReview.Validate(site, options, run) is { } ofSettings)
        {
            return new(run, description, options) { Refusal = ofSettings };
        }

        if (LastRun is not null)
        {
            site.Ledgers.Record(options).Expect(LastRun);
        }

        if (description?.Study is { Privacy: not null } declared)
        {
            var review = new PrivateReview(site, lane, description, declared, log);
            (SiteRun part, _project) = (review.Examine(options, hasPlace), review.Project);
            return part;
        }

        _project = ProjectReview.Open(site, options, description, out RunRefusal? ofProject);
        if (ofProject is not null || _project?.Objection() is not null)
        {
            return new(run, description, options) { Refusal = ofProject };
        }

        bool hasTrainer = site.HasTrainer && options.State == site.Options.State;
        bool bringsCode = !hasTrainer && BroughtCode.IsNeeded(description, options.Federation);
        bool mayReadFiles = options.State == site.Options.State && _project?.Terms.Columns is null;
        options = bringsCode ? BroughtCode.OptionsFor(description!, options, mayReadFiles) : options;
        _study = description?.Study is { } plan ? new StudyReview(description, plan, options, site) : null;
        RunRefusal? ofPolicy = _study is not null ? _study.Validate()
            : ValidatePolicy(options, run, description) is not { } broken ? GuardPrivateResults(options, description)
            : new(DeclineCause.Policy, $"policy: {broken.Rule}", $"policy, rule {broken.Rule}: {broken.Detail}");
        if (ofPolicy is not null)
        {
            return new(run, description, options) { Refusal = ofPolicy };
        }

        if (UnmaskedReview.IsAskedBy(description) && !UnmaskedReview.Allows(options, run, hasTrainer, site))
        {
            return new(run, description, options) { Refusal = UnmaskedReview.Refusal };
        }

        if (description?.Data.HasExpressions == true && !options.Rules.Permissions.HasFlag(SitePermissions.Expressions))
        {
            const string Lacks = "permissions: the site must add expressions to node.policy.permissions";
            return new(
                run, description, options) { Refusal = new(DeclineCause.Policy, $"policy: {Lacks}", $"policy, rule {Lacks}") };
        }

        if (description?.Validation is not null && (!RunData.FollowsSchema(options) || options.Federation is { Data.IsTable: false }
            or { Model.IsOfProcess: true } or { DrawsUpdates: true } || hasTrainer))
        {
            const string Needs = "validation.folds requires the site's data to be its own table, and does not support a script "
                + "or a custom trainer";
            return new(run, description, options) { Refusal = new(DeclineCause.Misfit, Needs, Needs) };
        }

        RunRefusal? ofCode = hasTrainer ? (description?.Method.Code?.IsRequired == true ? BroughtCode.OfHostedTrainer : null)
            : !bringsCode ? CodeReview.Refusal(description, options.Federation.Model)
            : !mayReadFiles && options.Federation.Data.Source == DataSource.None ? BroughtCode.WithoutFiles : null;
        if (ofCode is not null)
        {
            return new(run, description, options) { Refusal = ofCode };
        }

        if (_study is null && RunData.AwaitsCode(options, hasTrainer))
        {
            const string Lacks = "the site has data only for code that a run brings and that loads them itself";
            return new(run, description, options) { Refusal = new(DeclineCause.Misfit, Lacks, $"{Lacks} (data.source = none)") };
        }

        if (!hasPlace)
        {
            return new(run, description, options) { Refusal = RunRefusal.Busy(options.RunsMax) };
        }

        if (bringsCode && BroughtCode.Examine(description!, options, fetch, out _code) is { } ofArchive)
        {
            return new(run, description, options) { Refusal = ofArchive };
        }

        (RunData? data, RunRefusal? ofRows) = (null, null);
        try
        {
            data = Read(options, description, out ofRows);
            if (data.Rows is not null)
            {
                // A refusal would reveal one row's key without noise.
                data.Recognise(site.Ledgers.Record(options), needsKey: description?.Protection.ExamplePrivacy is null);
            }

            return Decide(run, description, options, data, ofRows);
        }
        catch (Exception error) when (error is MalformedInputException or IOException or UnauthorizedAccessException
            || NodeFailures.FindShortage(error) is not null)
        {
            data?.Dispose();
            _claim?.Dispose();
            return new(run, description, options) { Refusal = RunRefusal.OfData(error, options.Rules) };
        }
    }

    private PolicyRefusal? ValidatePolicy(NodeOptions options, string run, RunDescription? description)
    {
        DataSetRules rules = options.Rules;
        if (description is null)
        {
            return rules.Approval == ApprovalMode.Manual
                ? new PolicyRefusal(
                    "approval", $"run {run}: the seed nodes did not send a description of the run, so it cannot be approved. "
                        + "Upgrade the seed nodes")
                : rules.Policy?.JudgeName(run);
        }

        if (description.Protection.ExamplePrivacy is not null
            && (description.Data.TimeColumn ?? options.Federation.Data.TimeColumn) is not null)
        {
            return new PolicyRefusal("example-privacy",
                $"run {run}: with data.time-column, one added row can move other rows between training and testing, which "
                + "training.example-privacy does not account for. Remove data.time-column");
        }

        return rules.ExampleBudget is not null && description.Protection.ExamplePrivacy is null
            ? new PolicyRefusal("example-privacy",
                $"run {run}: training.example-privacy is not set, but node.example-privacy.epsilon-max requires it")
            : rules.Policy is not { } policy ? null : description.Protection.Judge(policy, run, site.Ledgers.Memory(options))
                ?? (options.Federation.Model.IsOfSiteCode ? description.Method.Script?.Judge(policy, run) : null);
    }

    /// <summary>
    /// Refuses training that would reveal for free what private runs pay for. Even if counts are withheld, the threshold tells
    /// whether a filter selects anybody, and a model without a schema has one input for each level in the rows.
    /// </summary>
    private static RunRefusal? GuardPrivateResults(NodeOptions options, RunDescription? description)
    {
        string? problem = description switch
        {
            _ when !options.Rules.AnswersPrivately => null,
            { Data: not { Where: null, Derive: null } } when options.Rules.Approval != ApprovalMode.Manual =>
                "in training, data.where and data.derive disclose exact counts, so they need node.policy.approval = manual",
            { Schema: null or { IsPart: true } } when RunData.FollowsSchema(options) && options.Federation.Data.IsTable =>
                RunRefusal.NeedsSchema,
            _ => null,
        };
        return problem is null ? null : new(DeclineCause.Policy, $"policy: example-privacy: {problem}", problem);
    }

    /// <param name="ofRows">
    /// The reason why the row filter was rejected, or null. The reason reveals information about the rows, so a site that
    /// requires manual approval discloses it only after the run is approved.
    /// </param>
    private RunData Read(NodeOptions options, RunDescription? description, out RunRefusal? ofRows)
    {
        DataRequest request = description?.Data ?? DataRequest.None with { Shuffled = true };
        bool hasTrainer = site.HasTrainer && options.State == site.Options.State;
        RunData Open(DataRequest asked) =>
            _study?.Open(asked, hasTrainer)
            ?? RunData.Open(ListedValues.Add(options, description), asked, description?.Schema?.Label, hasTrainer);
        try
        {
            ofRows = null;
            return Open(request);
        }
        catch (DataRequestException error)
            when (request.Where is not null && RunData.FollowsSchema(options) && options.Federation.Data.IsTable)
        {
            ofRows = error.Problem == DataProblem.NoRow ? new RunRefusal(DeclineCause.Policy, FilterRefused, error.Message)
                : RunRefusal.OfData(error, options.Rules);
            return Open(request with { Where = null });
        }
    }

    private SiteRun Decide(string run, RunDescription? description, NodeOptions options, RunData data, RunRefusal? ofRows)
    {
        DataSetRules rules = options.Rules;
        SiteRequest? request = description is null ? null
            : RequestOf(description, rules, data.Rows?.Table, hasRows: ofRows is null);
        request = _study?.Complete(request!, data.Study!, site.Ledgers.Studies(options), hasRows: ofRows is null) ?? request;
        RunRefusal? outside = SettingReview.ValidateWithheld(site, options, run, data.Warnings.UnknownIgnored)
            ?? SettingReview.ValidateIgnored(site, options, description, data) ?? _project?.ValidateColumns(request!)
            ?? ExampleReview.Validate(site.Ledgers, options, description, data);
        if (outside is not null)
        {
            data.Dispose();
            return new(run, description, options) { Request = request, Refusal = outside };
        }

        data.Expressions = description is null ? null : ExpressionsOf(description, options, data);
        bool guardsRows = ofRows is null && rules.CellMin > 1 && data is not { Rows: null, Study: null };
        string? filter = description?.Data.Where is { } where && guardsRows ? $"{RowFilter.Parse(where)}" : null;
        if (guardsRows && data.Owners is { } owners)
        {
            site.Ledgers.Rows(options).Identify(owners);
        }

        // A selection below a local threshold is declined without asking, or the wait would tell few rows from none.
        if (guardsRows && _project is { IsExact: true }
            && (data.People.All >= rules.CellMin || filter is null || _study?.MayCountOverAllSites == true))
        {
            string[] conditions = [.. data.Expressions?.CloseTo(data.Lines) ?? []];
            _claim = site.Ledgers.Rows(options).ClaimAll(data.Fingerprints, filter, data.Known?.Changes, out string[] digests);
            string[] close = [.. _project.QuestionsOn(digests), .. conditions];
            request = request! with { CloseTo = close is [] ? null : close };
        }

        Func<Verdict?>? approval = null;
        bool isManual = rules.Approval == ApprovalMode.Manual
            || (request?.CloseTo is not null && _project!.Terms.CloseQuestions == CloseQuestionRule.Ask);
        if (isManual || _code is not null)
        {
            request = request! with { Code = _code?.RequestFor(options, _project?.Signer, isManual) };
            site.Approvals.Submit(request, lane);
            Sha256Digest digest = request.Digest();
            approval = () => site.Approvals.DecisionOn(
                digest, request.Code is { } code ? code with { Signer = _project?.Signer } : null)?.Verdict;
            if (approval() != Verdict.Approved)
            {
                data.Dispose();
                return new(run, description, options) { Request = request, Approval = approval };
            }
        }

        RunRefusal? refusal = ofRows ?? (guardsRows ? GuardDifferences(options, filter, data) : null) ?? GuardExpressions(data)
            ?? _project?.Accept(request!, guardsRows ? data.Fingerprints : null);
        if (refusal is null)
        {
            RecordRows(run, options, data);
        }

        return new(run, description, options)
        {
            Data = data, Request = request, Approval = approval, Refusal = refusal, IsReady = true,
            Claim = refusal is null ? _claim : null,
            Consent = refusal is null ? _study?.FindConsent(data, isManual) : null,
            IdleConsent = refusal is null ? _study?.FindIdleConsent(data, isManual) : null,
            FixedTerms = refusal is null ? _study?.StateTerms(data, isManual) : null,
        };
    }

    /// <summary>A study's rows and sides are settled later, by its <see cref="StudyGuard"/>.</summary>
    private void RecordRows(string run, NodeOptions options, RunData data)
    {
        if (data.Rows is not { } rows)
        {
            data.Known?.Enter(run, lines: [], sides: [], log);
            return;
        }

        if (rows is { Data.Split: SplitKind.Shared, TimeColumn: null })
        {
            var review = new HoldOutReview(site.Ledgers, options, _project is { IsExact: true }, log);
            Side[] sides = review.Recall(rows.Fingerprints, rows.DrawSides(), rows.Data.TestShare);
            rows.SettledSides = review.Guard(rows.Fingerprints, sides, data.Known!.Changes);
        }

        OwnRows own = OwnRows.FromRounds(options.SiteName ?? "", rows, options.Federation.Seed);
        data.Known!.Enter(run, own.Lines, own.HoldsOutLatest ? null : own.Sides, log);
    }

    private ExpressionReview? ExpressionsOf(RunDescription description, NodeOptions options, RunData data)
    {
        var screening = new Screening(description.Data.Derive, _study?.Needs.Expressions ?? []);
        return data.Opened is not { } rows || (screening.IsEmpty && description.Data.Where is null) ? null
            : new(description, screening, rows, site.Ledgers.Conditions(options), options.Rules.CellMin)
            {
                IsExact = _project?.IsExact == true,
            };
    }

    private static RunRefusal? GuardExpressions(RunData data)
    {
        // If the site relies on totals, StudyGuard decides once they are known.
        return data.Study?.Entry is { CountsOverAllSites: true, IsBySite: false }
            || data.Expressions?.Check(data.Lines, null, records: false) is not { } problem
            ? null : new(DeclineCause.Policy, $"at that site, {problem}", problem + (data.Study?.Entry.IsBySite != false ? ""
                : ". With node.policy.cell-min-scope = all-sites, the rows of all sites count"));
    }

    private RunRefusal? GuardDifferences(NodeOptions options, string? filter, RunData data)
    {
        (int cellMin, ulong[] selected, bool isExact) = (options.Rules.CellMin, data.Fingerprints, _project?.IsExact == true);
        (int people, string unit) = (data.People.All, data.Owners is null ? "rows" : "people");
        data.Study = data.Study is not { } read
            ? null : read with { Filter = filter, Entry = read.Entry with { IsExact = isExact } };

        // No total shows how many people a run differs by from a forgotten one.
        ForgottenAnswers? forgotten = isExact ? null : site.Ledgers.Record(options).FindForgotten(cellMin);
        if (data.Study is { } pooled && _study!.MayCountOverAllSites && forgotten is null
            && site.Ledgers.Studies(options).TrustsTotals(pooled.Entry))
        {
            // StudyGuard decides once the total is known. No total hides a few rows whose sums are disclosed by site.
            data.Study = pooled with { Entry = pooled.Entry with { CountsOverAllSites = true } };
            data.Keep(pooled.Entry.IsBySite && Threshold.IsFew(people, cellMin) ? [] : selected);
            return null;
        }

        if (data.Study is not null && filter is null && Threshold.IsFew(people, cellMin))
        {
            string few = $"has fewer than {cellMin} {unit} with a value in every column that the study needs "
                + "(node.policy.cell-min)";
            return new RunRefusal(DeclineCause.Policy, $"it {few}", $"this site {few}");
        }

        if (isExact && people >= cellMin)
        {
            return null;
        }

        _claim?.Dispose();
        RowChanges changes = data.Known!.Changes;
        RowHistory history = site.Ledgers.Rows(options);
        if (forgotten is not null && people >= cellMin)
        {
            selected = [.. selected.Except(forgotten.Choose(selected, history.Owners))];
            if (history.Owners.Count(selected, cellMin) < cellMin)
            {
                return RefuseBesideForgotten(filter);
            }
        }

        RowHistory.RowClaim? Claim(ulong[] rows) => data.Study is { } study
            ? site.Ledgers.Studies(options).Claim(study.Entry, rows, filter, changes)
            : history.Claim(rows, filter, changes: changes);

        // A run without a filter has nothing to change, and a site with this scope holds rows back from close analyses too.
        bool prefersFewerRows = filter is null || options.Rules.CellMinScope == ThresholdScope.AllSites;
        _claim = Claim(selected);
        if (_claim is null && prefersFewerRows && history.Reduce(selected, changes) is var fewer
            && history.Owners.Count(fewer, cellMin) >= cellMin)
        {
            _claim = Claim(fewer);
        }

        if (_claim?.Rows is not { } usable)
        {
            string why = people < cellMin ? $"which is below the minimum of {cellMin}{(data.Owners is null ? "" : " people")}"
                : $"but this selection differs from that of an earlier or active run by fewer than {cellMin} {unit}";
            return new RunRefusal(DeclineCause.Policy, FilterRefused,
                $"the run selects {Figures.Count(selected.Length, "row")}, {why} "
                + "(node.policy.cell-min), so the results would reveal individual rows" + (data.Study?.Entry.IsMasked != true
                    ? "" : ". With node.policy.cell-min-scope = all-sites, the rows of all sites count"));
        }

        if (usable.Length < selected.Length)
        {
            string cause = data.Study is null ? $"fewer than {cellMin} {unit} have changed since an earlier run"
                : $"the rows without missing values differ from those of an earlier run in fewer than {cellMin} {unit}";
            log.Event(LogLevel.Warning, "data", $"{Figures.Count(selected.Length - usable.Length, "row")} excluded from this "
                + $"run: {cause} (node.policy.cell-min), so comparing the two runs would reveal the rows that differ"
                + (data.Study is null ? ". They will be used when more rows have changed" : ""));
        }

        data.Keep(usable);
        return null;
    }

    private static RunRefusal RefuseBesideForgotten(string? filter)
    {
        const string Cause = ForgottenAnswers.TooFewRows;
        return new(DeclineCause.Policy, filter is null ? $"it {Cause}" : FilterRefused, $"this site {Cause}");
    }

    private SiteRequest RequestOf(RunDescription description, DataSetRules rules, Table? table, bool hasRows) => new(
        site.Federation, description, description.Data.Set ?? SiteRequest.DefaultDataSet, rules.CellMin, rules.Metrics.Allowed)
    {
        Label = table?.Options.Label,
        Columns = table is null ? null : [.. SiteTable.Offered(table.Profile, table.Options).Select(column => column.Name)
            .Where(name => description.Schema is not { IsPart: false } written
                || written.Columns.Any(column => Wording.Key(column.Name) == Wording.Key(name)))
            .Order(StringComparer.Ordinal)],
        Rows = hasRows ? table?.Profile.Rows : null,
    };
}
