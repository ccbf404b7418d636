namespace FedActors.Seed.Tabular.Results;

/// <summary>
/// Says at the start of a run whose decision it needs, from the <see cref="EarlierCohort"/>. It is only a forecast, because
/// the seed node cannot know whether two runs share rows. One instance serves one start.
/// </summary>
internal sealed class ChangeForecast(FederationStore store, SiteDirectory sites)
{
    private readonly SiteRoster _roster = sites.Roster();
    private IReadOnlyList<string> _leftOut = [];

    /// <summary>Takes newcomers that have not consented out of a list of sites that the seed node has made.</summary>
    /// <param name="stated">The run as it was submitted.</param>
    /// <param name="completed">The run after <see cref="StudyStart.Complete"/>.</param>
    public StudyOptions LeaveOutNewcomers(StudyOptions stated, StudyOptions completed)
    {
        if (stated.Run.Sites is not [] || completed.Run.Sites is [])
        {
            return completed;
        }

        _leftOut = Foresee(completed, mayLeaveOut: true) is (CohortPlan.Begin begin, _) ? begin.LeftOut : [];
        return completed with { Run = completed.Run with { Sites = [.. completed.Run.Sites.Except(_leftOut)] } };
    }

    public IEnumerable<string> ListWarnings(FederationOptions run)
    {
        bool isStudy = run is StudyOptions;
        IEnumerable<string> warnings = Foresee(run, mayLeaveOut: isStudy && run.Run.Sites is []) switch
        {
            (CohortPlan.Begin begin, _) => begin.LeftOut.Select(DescribeLeftOut),
            (CohortPlan.Wait wait, _) => [DescribeWait(wait, run)],
            (CohortPlan.Refuse refuse, var decisions) when isStudy =>
                [$"the run will fail, unless its rows are all new: {decisions.Explain(refuse.Objections)}."],
            (CohortPlan.Refuse refuse, var decisions) =>
                [$"{decisions.Explain(refuse.Objections)}. Training in rounds does not wait for that decision."],
            _ => [],
        };
        return _leftOut.Select(DescribeLeftOut).Concat(warnings);
    }

    /// <summary>Says whose decision the run would need without these sites, or returns null if it needs none.</summary>
    public string? ExplainAbsence(FederationOptions run, IEnumerable<string> absent)
    {
        FederationOptions smaller = run with { Run = run.Run with { Sites = [.. ListInvited(run).Except(absent)] } };
        return Foresee(smaller, mayLeaveOut: run.Run.Sites is []) is (CohortPlan.Refuse refuse, var decisions)
            ? decisions.Explain(refuse.Objections) : null;
    }

    private static string DescribeLeftOut(string site) =>
        $"the run leaves out {site}, because {ChangeDecisions.ExplainNewcomer(site)}.";

    private static string DescribeWait(CohortPlan.Wait wait, FederationOptions run)
    {
        var notice = new RunNotice.ConsentMissing(wait.Absent, wait.Exposed);
        return $"the run is {notice.Cause}. What to do: {notice.Next.Render(run.Name)}.";
    }

    private static bool MayShareCells(EarlierCohort earlier, FederationOptions run)
    {
        if (earlier.Where is { } before && run.Data.Request.Where is { } now && before != now)
        {
            return false;
        }

        AnalysisNeeds? needs = run is StudyOptions study ? InstalledMethods.NeedsOf(study) : null;
        return needs is null or { UsesAllColumns: true } or { UsesFeatures: true }
            || needs.Columns.Any(name => DataRequest.Names(earlier.Columns!, name));
    }

    private (CohortPlan Plan, ChangeDecisions Decisions)? Foresee(FederationOptions run, bool mayLeaveOut)
    {
        bool isGuarded = run is StudyOptions ? run.PersonPrivacy is null : run.Run.Encryption is not null;

        // A comparison has the sites of its successor.
        if (!isGuarded || run.Link is { IsOfSuccessor: false } || EarlierCohort.Find(store, run) is not { } earlier
            || !MayShareCells(earlier, run))
        {
            return null;
        }

        ChangeDecisions decisions = new StoredStatements(store, sites).ReadDecisions(run);
        string[] invited = ListInvited(run);
        string[] absent = run.Run.Sites is [] ? [.. invited.Except(_roster.Connected)] : [];
        Dictionary<string, SiteConsent?> present = invited.Except(absent).ToDictionary(site => site, earlier.ExpectTerms);
        bool isMasked = run is not StudyOptions || run.IsMaskedWith(invited.Length);
        var planner = new CohortPlanner(present, decisions, isMasked)
        {
            Awaitable = run is StudyOptions ? absent : [.. absent.Where(site => decisions.FindAnswer(site) == false)],
            SitesMin = mayLeaveOut ? Math.Max(run.Run.MembersMin, SecAggSetting.CohortMin) : null,
        };
        return (planner.Plan(), decisions);
    }

    private string[] ListInvited(FederationOptions run)
    {
        if (run.Run.Sites is [_, ..] named)
        {
            return [.. named];
        }

        IReadOnlyList<string>? listed =
            run.Project is null ? null : StoredProjects.All(store).FirstOrDefault(each => each.Name == run.Project)?.Sites;
        return [.. _roster.Valid.Where(site => listed?.Contains(site) != false)];
    }
}
