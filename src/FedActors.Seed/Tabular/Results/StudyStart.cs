namespace FedActors.Seed.Tabular.Results;

/// <summary>Determines the sites of an analysis run when an operator starts, steers or restarts it.</summary>
internal sealed class StudyStart(RunCatalog runs, SiteRoster roster)
{
    /// <summary>
    /// Validates a run. If it specifies neither its sites nor their number, it gets all known sites that are not revoked,
    /// including disconnected ones.
    /// </summary>
    /// <exception cref="MalformedInputException">The run is invalid.</exception>
    public StudyOptions Complete(StudyOptions run)
    {
        InstalledMethods.NeedsOf(run);
        RequireUnrevoked(run);
        if (run.Run is { Sites.Count: 0, MembersMin: 1, UploadsMin: 1, MembersExpected: null })
        {
            string[] known = [.. roster.Valid];
            run = known.Length > 1 ? run with { Run = run.Run with { Sites = known } } : throw new MalformedInputException(
                "run.sites", "the run does not specify which sites take part, and this seed node knows of "
                    + $"{(known is [var one] ? $"only one site, {one}" : "no sites")}. List the sites, as in run.sites = "
                    + "[north, south, west], or set run.members-min to the number of sites.");
        }

        return run.Run is { Encryption: not null, Sites.Count: > 0 and < SecAggSetting.CohortMin } ? throw new MalformedInputException(
            "aggregation.encryption", $"secure aggregation needs {SecAggSetting.CohortMin} or more sites, but the run has only "
                + $"{string.Join(", ", run.Run.Sites)}. Add a site, or start a run with aggregation.encryption = none.") : run;
    }

    /// <summary>Returns the options of a new run that computes the same analyses without the order's sites.</summary>
    /// <exception cref="MalformedInputException">The run cannot be restarted without these sites.</exception>
    public StudyOptions Without(StudyOptions run, RunRestart restart, StoredStatements statements)
    {
        (RegisteredRun known, IReadOnlyList<string> without, RunProgress? led) =
            (restart.Run, restart.Order.Without, restart.Led);
        Study? study = FixedCohort.Find(runs.Store, known.RunId, known.Configuration)?.Study;
        if (led is { HasEnded: false } && study?.Core?.Intersect(without).Any() == false)
        {
            throw new MalformedInputException($"run {known.RunId}", "it continues without such a site by itself, so --without "
                + "only ends a wait for that site. To lower the quorum, use `fedactors resume --uploads-min N`.");
        }

        IReadOnlyList<string> sites = study is null && run.Run.SelectsAll
            ? [.. roster.Valid] : ListSites(runs.Store, run, study);
        string[] left = [.. sites.Except(without)];
        if (FindRestartRefusal(run, sites, without, led, statements.ReadDecisions(run)) is { } error)
        {
            throw new MalformedInputException($"run {known.RunId}", error);
        }

        return run with { Model = GrownTrees.Continued(runs.Store, run), Run = FixSites(run.Run, left) };
    }

    /// <summary>Returns the sites that a study has admitted, or those of its settings if it has not begun.</summary>
    public static IReadOnlyList<string> ListSites(FederationStore store, FederationOptions run, Study? study) => study is null
        ? run.Run.Sites
        : [.. study.Sites, .. Newcomer.Load(store, run.Name).Where(each => each.Refusal is null).Select(each => each.Site)];

    public static RunOptions FixSites(RunOptions run, IReadOnlyList<string> sites) =>
        run with { Sites = sites, MembersMin = 1, UploadsMin = 1, MembersExpected = null, SelectsAll = false, ShiftMin = null };

    /// <inheritdoc cref="IRunOperations.FindRefusal"/>
    public string? FindRefusal(SteeringCheck check)
    {
        (FederationOptions run, Steering change) = (check.Options, check.Change);
        Study? study = FixedCohort.Find(runs.Store, check.Run.RunId, check.Run.Configuration)?.Study;
        string restart = new NextStep.ResumeWithout(["SITE"]).Render(run.Name);
        bool hasFixedSites = run.HasFixedSites || study is { Core: null };
        return study switch
        {
            _ when hasFixedSites && check.IsResuming => QuorumRefusal(check.Run, run, change),
            _ when hasFixedSites => "The run was not changed: analyses and trees wait for every site if their sites are fixed. "
                + $"`{restart}` continues without one.",
            _ when change.Pacing?.SizesTasks == true =>
                "The run was not changed: this model takes no local steps. --deadline auto gives slow sites less work.",
            { Core: [_, ..] core } when change.UploadsMin < core.Count || change.MembersMin < core.Count =>
                $"The quorum was not changed: {string.Join(", ", core)} must be in every sum. "
                + $"`{restart}` restarts the run without one of them.",
            { IsMasked: true } when change.UploadsMin < SecAggSetting.PairSize =>
                "The quorum was not changed: a site cannot mask its sums alone.",
            _ => check.FindRefusal(),
        };
    }

    /// <summary>Returns the reason why the quorum change cannot apply to this run, or null if it can.</summary>
    private string? QuorumRefusal(RegisteredRun known, FederationOptions run, Steering change) =>
        run.Run.Sites.Count > 0 || FixedCohort.Find(runs.Store, known.RunId, known.Configuration) is not null
            ? $"Run {known.RunId} computes analyses over a fixed set of sites, all of which must answer every query. `fedactors "
                + "resume --without SITE` restarts the run without that site."
        : change.UploadsMin is not null ? "Every site must answer every query of an analysis, so --uploads-min has no effect. "
            + "Use --members-min."
        : change.MembersMin < run.Run.UploadsMin ? $"The run file requires every sum to cover at least {run.Run.UploadsMin} "
            + "sites (run.uploads-min)."
        : run.IsMaskedWith(Math.Max(runs.RecordOf(known.RunId)?.SitesAtSubmission ?? 0, roster.Valid.Count()))
            && change.MembersMin < SecAggSetting.CohortMin
            ? $"Secure aggregation (aggregation.encryption) requires {SecAggSetting.CohortMin} or more sites."
        : null;

    private void RequireUnrevoked(StudyOptions run)
    {
        if (run.Run.Sites.FirstOrDefault(roster.Revoked.Contains) is { } listed)
        {
            throw new MalformedInputException(
                "run.sites", $"the certificate of {listed} is revoked. Remove the site from the list.");
        }

        if (run is { MasksByDefault: true, Run.Sites: [] } && roster.Known.Count >= SecAggSetting.CohortMin
            && roster.Valid.Count() < SecAggSetting.CohortMin)
        {
            throw new MalformedInputException(
                "aggregation.encryption", $"secure aggregation (masks) needs {SecAggSetting.CohortMin} "
                + $"sites, but revoking {string.Join(", ", roster.Revoked.Order(StringComparer.Ordinal))} has left {roster.Valid.Count()}. "
                + "Add a site, or let the seed node see each site's sums with --set aggregation.encryption=none.");
        }
    }

    private static string? FindRestartRefusal(
        StudyOptions run, IReadOnlyList<string> sites, IReadOnlyList<string> without, RunProgress? led,
        ChangeDecisions decisions)
    {
        if (run.Plan.Privacy is not null)
        {
            return "other sites would spend its epsilon again. Start a new run with run.sites.";
        }

        if (sites.Count == 0)
        {
            return "its list of sites is not final yet. Use `fedactors resume --members-min N` to let the run begin with N sites.";
        }

        if (without.Except(sites).FirstOrDefault() is { } other)
        {
            return $"{other} is not one of its sites, which are {string.Join(", ", sites)}.";
        }

        if (sites.All(without.Contains))
        {
            return "no site would be left.";
        }

        string[] strict = led is { HasEnded: false, HasRounds: true } ? led.SitesWith(site => site.RefusesChangedSites) : [];
        if (decisions.ListUncovered(strict.Intersect(sites).Except(without), without) is not [_, ..] objections)
        {
            return null;
        }

        string export =
            run.Plan.TrainsModel ? $" `{new NextStep.ExportModel().Render(run.Name)}` saves the model so far." : "";
        return $"it was not restarted: {decisions.Explain(objections)}.{export}";
    }
}
