namespace FedActors.Seed.Tabular.Results;

/// <summary>Decides what follows if an analysis or tree run is cut short: its trees so far, a refit, or no result.</summary>
internal sealed class CutShortStudies(SeedView view)
{
    private FederationStore Store => view.Catalog.Store;

    /// <summary>Returns why an analysis may not be repeated by itself without the absent sites, or null if it may.</summary>
    /// <param name="consenting">The sites that permitted a change of sites when they were last connected.</param>
    public static string? FindObstacle(
        FederationOptions run, Study study, IEnumerable<string> absent, IEnumerable<string> consenting)
    {
        if (run.PersonPrivacy is not null)
        {
            return "the other sites would spend its epsilon again";
        }

        int left = study.Sites.Except(absent).Count();
        if (study.IsMasked && left < SecAggSetting.CohortMin)
        {
            return $"its masks need {SecAggSetting.CohortMin} sites, and {left} would remain";
        }

        int sitesMin = Math.Max(2, run.Run.UploadsMin);
        if (left < sitesMin)
        {
            return $"its sums must cover {sitesMin} sites, and {left} would remain";
        }

        string[] lacking = [.. study.Sites.Except(consenting)];
        return lacking is [] ? null
            : $"{string.Join(", ", lacking)} did not consent beforehand with \"changed-sites\" in node.policy.permissions";
    }

    /// <inheritdoc cref="IRunResults.Conclude"/>
    public LifecycleState.Ended Conclude(RunRecord record, FederationOptions run)
    {
        LifecycleState.Ended end = record.End!;
        if ((end.Wait is { For: WaitReason.Sites } wait ? wait.Parties : end.ListRevoked()) is { } gone)
        {
            end = end with { MissingDecision = new ChangeForecast(Store, view.Sites).ExplainAbsence(run, gone) };
        }

        if (!end.Reason.IsCutShort())
        {
            return end;
        }

        if (record.Kind == RunKind.Trees)
        {
            return end with { HasNoTrees = !HasTrees(run) };
        }

        // An end has a detail if an operator has ended the wait, after a restart was refused.
        if (record.Kind != RunKind.Analysis || end is not { Wait: { For: WaitReason.Sites, Parties: var absent }, Detail: null }
            || FixedCohort.Find(Store, run.Name, run.Configuration) is not { } cohort)
        {
            return end;
        }

        // The absent sites' own consent makes the permission of the others unnecessary.
        ChangeDecisions decisions = new StoredStatements(Store, view.Sites).ReadDecisions(run);
        IEnumerable<string> consenting = absent.All(site => decisions.FindAnswer(site) == true)
            ? cohort.Study.Sites : (record.Consenting ?? []).Except(record.Excluded);
        string? obstacle = FindObstacle(run, cohort.Study, absent, consenting);
        return obstacle is null ? Refit(record, absent) : end with { RefitObstacle = obstacle };
    }

    private bool HasTrees(FederationOptions run)
    {
        try
        {
            return GrownTrees.ResultOf(Store, run) is not null;
        }
        catch (Exception error) when (error is (IOException or MalformedInputException or JsonException) and not StoreException)
        {
            // A damaged checkpoint must not keep the run from ending. A request for the result reports the damage.
            return false;
        }
    }

    private LifecycleState.Ended Refit(RunRecord record, IReadOnlyList<string> absent)
    {
        try
        {
            string settings = RunRestart.DeriveSettings(view, view.Catalog.Find(record.Name)!, new(absent), led: null);

            // The seed node owns the refit of a run that has no owner.
            RunRow? next = view.Control.Start(
                settings, record.Owner ?? view.Identity.Name, record.IsConcurrent, out Problem? problem, isRestart: true);
            return record.End! with { RefittedAs = next?.RunId, RefitObstacle = problem?.Detail };
        }
        catch (MalformedInputException error)
        {
            return record.End! with { RefitObstacle = error.Message };
        }
    }
}
