namespace FedActors.Seed.Tabular.Steps;

/// <summary>
/// Waits until the sites of an analysis run have accepted it and described their columns, then fixes the cohort. A run never
/// begins with fewer sites than its run file, its start command or an operator requires. Only an expectation can expire.
/// </summary>
internal sealed class FixCohortStep(StepContext run, RunTables tables, StudyOptions options) : IRunStep
{
    // How long to wait for a connected site that has not responded, even if the run has enough sites without it.
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(3), PollInterval = TimeSpan.FromMilliseconds(500);

    private readonly long _began = run.Time.GetTimestamp();
    private (string Cause, long Since) _shown;
    private RunNotice? _logged;
    private int _promised, _sitesMax;
    private ChangeDecisions _decisions = ChangeDecisions.None;
    private IReadOnlyList<string> _leftOut = [];

    /// <summary>The reason why the cohort is not fixed yet, as a clause; null if unknown.</summary>
    public string? WaitsFor => _logged?.Cause;

    public async Task<RunEnd?> RunAsync(CancellationToken cancellation)
    {
        await RequireSettingsAsync();
        FixedCohort? cohort = FixedCohort.Find(run.Store, run.Name, options.Configuration);
        if (cohort is null)
        {
            run.Sites.CloseSessions(BriefAnnouncer.ColumnsFirst);
            ChangeWatch heard = run.Sites.Watch();

            // A region only sums responses, so it needs no analysis method.
            AnalysisNeeds? needs = options.Run.IsRegion ? null : InstalledMethods.NeedsOf(options);
            var successor = new SuccessorCheck(run);
            while ((cohort = TryAgree(needs, successor)) is null)
            {
                await heard.WaitAsync(PollInterval, cancellation);
            }

            // A formula that does not match the columns fails the run here, before any site computes.
            _ = needs is null ? null : options.QueriesFor(cohort.Study);
            cohort = cohort.Fix(run.Store, options);
            LogFixed(cohort.Study);
            KeepForNewcomers(cohort.Study);
            KeepForForecasts(cohort.Study);
        }

        tables.Cohort = cohort;
        run.Lease.WhileLeading(() => tables.Briefs.Board.Describe(RunDescription.OfStudy(options, cohort.Promised)));
        return null;
    }

    /// <summary>
    /// Stops a run, before any site is contacted, that began with other settings than this seed node's file has.
    /// </summary>
    private async Task RequireSettingsAsync()
    {
        if (!options.Run.IsRegion && BegunRun.Conflict(run.Store, options) is { } conflict)
        {
            // Another seed node may have the right file. Give way if a failover disturbs no other run.
            await (run.Lease.LeadsNoOtherRun && run.Record.Owner is null ? run.Lease.ResignAsync(conflict) : Task.CompletedTask);
            throw new MalformedInputException($"run {run.Name}", conflict);
        }
    }

    /// <returns>The cohort, or null if the run must wait.</returns>
    private FixedCohort? TryAgree(AnalysisNeeds? needs, SuccessorCheck successor)
    {
        IReadOnlyList<string> named = options.Run.Sites;
        ReadDecisions();
        int? needed = Needed();

        // Secure aggregation is the default in a federation of three or more sites, whether or not they answer. An outage or a
        // refusal therefore never removes it.
        int masksMin = SecAggSetting.CohortMin;
        int sites = named.Count > 0 ? named.Count : CountSites();
        _sitesMax = Math.Max(_sitesMax, sites);
        bool isMasked = options.Run.Encryption is not null
            || (options.MasksByDefault && (needed is null || _sitesMax >= masksMin));
        int promised = Math.Max(needed ?? 1, isMasked ? masksMin : 1);

        // Until the run is described, the reports have the tables of the previous run.
        ReportedTable[] ready = [];
        if (promised == _promised)
        {
            ready = [.. successor.Admit(ListReady(isMasked, promised, sites))];
        }
        else
        {
            Describe(promised);
        }

        bool areCompared = !tables.Briefs.Values.IsPending(ready);
        string[] here = [.. ready.Select(site => site.Site).Order(StringComparer.Ordinal)];
        int quorum = CountFewest(ready, isMasked);
        bool lacksClass = here.Length >= quorum && CountWithOneClass(ready, isMasked) == here.Length;
        int fewest = lacksClass ? here.Length + 1 : quorum, wanted = Math.Max(needed ?? 1, fewest);
        string[] missing = [.. named.Except(here)];
        RunNotice? notice = needed switch
        {
            null => new RunNotice.SitesNotCounted(here),
            _ when missing is not [] => new RunNotice.SitesMissing(missing, named.Count, IsFixed: false, options),
            _ when lacksClass => new RunNotice.OneClass(here),
            _ when here.Length < wanted => new RunNotice.TooFewSites(here, wanted, fewest),
            _ when !areCompared || (named.Count == 0 && OthersMayCome(here)) => new RunNotice.SitesPrepare(here.Length),
            _ when needs is not null && KindRequest.IsPending(run, tables, ready) => new RunNotice.SitesPrepare(here.Length),
            _ => null,
        };

        // The end of the wait may lower the expectation, but not what the masks, the classes or earlier runs demand.
        CohortPlan plan = PlanCohort(ready, isMasked, promised);
        var need = new SiteNeed(here)
        {
            SitesMin = options.Run.SelectsAll ? fewest : promised, Core = (plan as CohortPlan.Wait)?.Absent ?? [],
        };
        switch (plan, notice)
        {
            case (CohortPlan.Wait wait, _) when notice is null || wait.Absent.Except(Connected()).Any():
                return Wait(new RunNotice.ConsentMissing(wait.Absent, wait.Exposed), need);
            case (_, not null):
                return Wait(notice, need);
            case (CohortPlan.Refuse refuse, _):
                string next = options.Link is null ? " After that, start a new run." : "";
                throw new MalformedInputException($"run {run.Name}", $"{_decisions.Explain(refuse.Objections)}.{next}");
            case (CohortPlan.Begin { LeftOut: [_, ..] newcomers }, _):
                // The run now promises fewer sites, so the others may have to decide again.
                _leftOut = [.. _leftOut, .. newcomers];
                return null;
            default:
                successor.RequireNewcomersFit(ready);
                return Merge(needs, ready, need);
        }
    }

    /// <summary>A steward may decide while the run waits. Decisions matter only if a site has a history.</summary>
    private void ReadDecisions()
    {
        if (tables.Reports.Visitors.Any(site => site.Table?.FindTerms()?.History is not null))
        {
            _decisions = new StoredStatements(run.Store, run.Sites.Directory).ReadDecisions(options);
            _leftOut = [.. _leftOut.Where(site => !_decisions.Agrees(site))];
        }
    }

    private CohortPlan PlanCohort(ReportedTable[] ready, bool isMasked, int promised)
    {
        // The histories of a region's sites name the parent's sites, which only the parent run knows.
        if (options.Run.IsRegion)
        {
            return new CohortPlan.Begin([]);
        }

        SiteDecisions answers = run.Sites.Decisions;
        bool isNamed = options.Run.Sites is not [];
        IEnumerable<string> invited = run.Sites.Directory.Roster().Valid.Where(site => !answers.IsOutsider(site));
        int sitesMin = options.Run.MembersExpected is null ? promised : Math.Max(options.Run.MembersMin, SecAggSetting.CohortMin);
        return new CohortPlanner(ListTerms(ready), _decisions, isMasked)
        {
            Awaitable = isNamed ? [] : [.. invited.Except(answers.Lost).Except(_leftOut)],
            SitesMin = isNamed ? null : sitesMin,
            HasCore = cohort => ChooseCore([.. ready.Where(site => cohort.Contains(site.Site))], isMasked) is not null,
        }.Plan();
    }

    private static Dictionary<string, SiteConsent?> ListTerms(IEnumerable<ReportedTable> sites) =>
        sites.DistinctBy(site => site.Site).ToDictionary(site => site.Site, site => site.Table?.FindTerms());

    private int CountSites()
    {
        if (options.Run.SelectsAll && run.Sites.Decisions.Subject is { IsBinding: true, Project.Sites: { } listed })
        {
            return listed.Count;
        }

        int known = Math.Max(run.Record.SitesAtSubmission, run.Sites.Directory.Roster().Valid.Count());
        return Math.Max(known, options.Run.MembersExpected ?? 0);
    }

    /// <summary>A site may describe its table in one shift and answer in the next, unless masks need all together.</summary>
    private ReportedTable[] ListReady(bool isMasked, int promised, int sites)
    {
        RunOptions rounds = options.Run;
        ReportedTable[] Select(IEnumerable<ReportedTable> all) =>
        [
            .. all.Where(site => site.Table is not null && (rounds.Sites is [] || rounds.Sites.Contains(site.Site)))
                .Where(site => !_leftOut.Contains(site.Site)),
        ];
        ReportedTable[] present = Select(tables.Reports.Present), visitors = Select(tables.Reports.Visitors);
        bool takeTurns = ChooseCore(visitors, isMasked) is { } core
            ? rounds.ShiftMin is not null && present.Length < promised && visitors.Length >= promised && core.Count < promised
            : !isMasked && promised >= sites && !rounds.IsRegion;
        tables.FirstShift = takeTurns ? present : null;
        return takeTurns ? visitors : present;
    }

    /// <summary>Returns the number to which the wait for sites can be lowered, as far as the ready sites are concerned.</summary>
    private int CountFewest(ReportedTable[] ready, bool isMasked)
    {
        int masksMin = SecAggSetting.CountSitesMin(ChooseCore(ready, isMasked)?.Count);
        return Math.Max(run.Progress.Quorum.UploadsMin, isMasked ? masksMin : 1);
    }

    private IReadOnlyList<string>? ChooseCore(ReportedTable[] sites, bool isMasked) =>
        new StudyAgreement(options, isMasked) { Decisions = _decisions }.ChooseCore(ListTables(sites));

    private int CountWithOneClass(ReportedTable[] sites, bool isMasked) =>
        new StudyAgreement(options, isMasked).CountWithOneClass(sites.Select(site => site.Table!));

    private static (string Site, SiteTable Table)[] ListTables(ReportedTable[] sites) =>
        [.. sites.OrderBy(site => site.Site, StringComparer.Ordinal).Select(site => (site.Site, site.Table!))];

    /// <summary>Returns the number of sites that the run waits for, or null if it is unspecified.</summary>
    private int? Needed()
    {
        (int membersMin, int uploadsMin) = run.Progress.Quorum;
        int expected = options.Run.MembersExpected is null ? membersMin : membersMin - _leftOut.Count;
        int count = Math.Max(expected, uploadsMin);
        if (options.Run.Sites is [_, ..] named)
        {
            return named.Count;
        }

        return count > 1 || run.Progress.IsQuorumGiven || options.Run.MembersExpected is not null ? count : null;
    }

    private void Describe(int promised) => run.Lease.WhileLeading(() =>
    {
        RunDescription description = RunDescription.OfStudy(options, promised);
        tables.Briefs.Board.Describe(description);
        run.Sites.Decisions.Restrict(options.Run.Sites);
        run.Sites.Announce(new TableStage.Describing(run.Name, description.Protection.IsMasked));
        _promised = promised;
    });

    private bool OthersMayCome(string[] here) =>
        (!run.Progress.IsQuorumGiven && run.Sites.Decisions.With(Acceptance.Considering) is [_, ..])
        || (run.Time.GetElapsedTime(_began) < SilenceMax
            && Connected().Except(here).Except(_leftOut).Except(run.Sites.Decisions.Objecting).Any());

    private IEnumerable<string> Connected() => run.Sites.Directory.Roster().Connected;

    private FixedCohort? Merge(AnalysisNeeds? needs, ReportedTable[] sites, SiteNeed need)
    {
        try
        {
            (string Site, SiteTable)[] described = ListTables(sites);
            bool isMasked = options.IsMaskedWith(_promised);

            // A region's parent merges the columns.
            Study study = needs is null
                ? new Study([], [.. described.Select(each => each.Site)]) { IsMasked = isMasked, Seed = options.Seed }
                : new StudyAgreement(options, isMasked) { Decisions = _decisions }.Reach(needs, described);
            study = study.AddFindings(
                [.. _leftOut.Select(site => new Finding.NewcomerRefused(site, ChangeDecisions.ExplainNewcomer(site)))]);
            string[] remembered =
                [.. ListTerms(sites).Values.SelectMany(terms => terms?.History?.ListSites() ?? []).Distinct()];
            KindRequest.KeepTable(run, tables, sites);
            Dictionary<string, int> numbers = sites.ToDictionary(site => site.Site, site => site.Client.Value);
            return new FixedCohort(study, [.. study.Sites.Select(name => numbers[name])], _promised)
            {
                SitesWithOneClass = CountWithOneClass(sites, isMasked),
                LeftOut = _leftOut is [] ? null : _leftOut, Remembered = remembered is [] ? null : remembered,
                Description = $"{tables.Briefs.Board.DescriptionDigest}",
                Permissions = needs is null ? default : StudyPolicy.Required(needs, study.IsMasked),
                Table = needs is null ? StudyDescription.OfRegion(described) : null,
            };
        }
        catch (AgreementException error)
        {
            return error.IsOfSettings ? throw new MalformedInputException($"run {run.Name}", error.Message)
                : Wait(new RunNotice.TablesDiffer(error.Message), need);
        }
    }

    private FixedCohort? Wait(RunNotice notice, SiteNeed need)
    {
        run.Sites.Wait(notice, need with
        {
            Obstacle = notice switch { RunNotice.TablesDiffer => WaitReason.Tables, RunNotice.SitesNotCounted => WaitReason.Operator, _ => null },
        });

        // Connected sites respond quickly and each response changes the status notice, so log only notices that persist.
        _shown = notice.Cause == _shown.Cause ? _shown : (notice.Cause, run.Time.GetTimestamp());
        bool isLasting = notice is RunNotice.TablesDiffer || run.Time.GetElapsedTime(_shown.Since) > PollInterval;
        if (isLasting && notice.Cause != _logged?.Cause)
        {
            _logged = notice;
            StudyLines.LogWait(run, notice);
        }

        return null;
    }

    /// <summary>Stores what a newcomer's units are compared with, and says which sites the run cannot do without.</summary>
    private void KeepForNewcomers(Study study)
    {
        if (!options.Run.SelectsAll)
        {
            return;
        }

        ReportedTable[] sites = [.. tables.Reports.Visitors.Where(site => study.Sites.Contains(site.Site))];
        StoredChecks.Save(run.Store, run.Name, SiteChecks.Collect(ListTables([.. sites.Where(site => site.Table is not null)])));
        if (ExplainCore(study, sites) is { } sentence)
        {
            run.Log.Event(LogLevel.Warning, "cohort", $"run {run.Name} {sentence}", ("run", run.Name));
        }
    }

    private void KeepForForecasts(Study study)
    {
        if (study.Privacy is null && !options.Run.IsRegion && options.Link is not { IsOfSuccessor: false })
        {
            IEnumerable<ReportedTable> sites = tables.Reports.Visitors.Where(site => study.Sites.Contains(site.Site));
            EarlierCohort.OfStudy(study, ListTerms(sites)).Save(run.Store, options);
        }
    }

    private static string? ExplainCore(Study study, ReportedTable[] sites)
    {
        const string NeedsAll = "needs all of its sites in every round, because";
        string unable = string.Join(", ", sites.Where(site => site.Table?.Consent is null).Select(site => site.Site));
        return study switch
        {
            { Core: [] } => null,
            { Core: { } core } =>
                $"cannot do without {string.Join(", ", core)}, because not all sites have consented with {SiteConsent.Setting}",
            { Privacy: not null, Notes: [var reason] } => $"has fixed sites. {reason}",
            _ when unable is not "" => $"{NeedsAll} of {unable}: regions and thresholds that are "
                + "counted over all sites need fixed sites",
            _ => $"{NeedsAll} a site's policy, approval or earlier runs require that",
        };
    }

    private void LogFixed(Study study)
    {
        string sites = string.Join(", ", study.Sites);
        run.Log.Event(LogLevel.Information, "cohort",
            $"run {run.Name} analyses the rows of {sites}, {(study.IsMasked ? "with" : "without")} secure aggregation",
            ("run", run.Name), ("sites", sites), ("masked", study.IsMasked));
        foreach (string site in _leftOut)
        {
            run.Log.Event(LogLevel.Warning, "cohort",
                $"run {run.Name} begins without {site}, because {ChangeDecisions.ExplainNewcomer(site)}",
                ("run", run.Name), ("without", site));
        }

        IEnumerable<string> late = Connected().Except(study.Sites).Except(_leftOut).Order(StringComparer.Ordinal);
        if (options.Run.Sites.Count == 0 && study.Core is null && string.Join(", ", late) is { Length: > 0 } others)
        {
            run.Log.Event(LogLevel.Warning, "cohort",
                $"run {run.Name} has enough sites and begins without {others}. To wait for specific sites, list them in "
                + "run.sites",
                ("run", run.Name), ("without", others));
        }
    }
}
