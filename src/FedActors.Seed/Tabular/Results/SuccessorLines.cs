namespace FedActors.Seed.Tabular.Results;

/// <summary>
/// Reads lines of runs from the store. A verdict follows from stored results, so it does not depend on the command that waits
/// for it, or on this seed node.
/// </summary>
/// <param name="findScores">Returns the scores of a run's model, and who has trained it.</param>
internal sealed class SuccessorLines(RunCatalog runs, StudyResults studies, Func<string, CentresSummary?> findScores)
{
    private const string Kind = "verdict";

    // The names of a successor and its comparison are longer than that of the first run, and are limited to 200 characters.
    private const int StemMax = 170;

    public SuccessorLines(SeedView view)
        : this(view.Catalog, new StudyResults(view), view.Centres)
    {
    }

    /// <summary>Returns what comes next in the line of a run, or null if there is no such run.</summary>
    /// <param name="problem">The reason why the run cannot be repeated; otherwise null.</param>
    public RunLine? Describe(string run, SiteRoster roster, out Problem? problem)
    {
        problem = null;
        if (runs.RecordOf(run) is not { } named)
        {
            return null;
        }

        string first = named.Link?.Line ?? run;

        // The name is chosen first. A successor that another caller starts meanwhile then has that name, or is listed as open.
        string name = NextRun.NameAfter($"{ShownText.Shorten(first, StemMax, "")}-1", IsTaken);
        RunEntry[] members = ListMembers(first);
        RunEntry[] successors = Array.FindAll(members, entry => entry.Record!.Link!.IsOfSuccessor);
        string accepted =
            successors.LastOrDefault(entry => FindVerdict(entry.Run.RunId)?.Kind == VerdictKind.Accepted)?.Run.RunId ?? first;
        try
        {
            // A successor that was restarted without a site has other sites and a first model, which must not be handed down.
            FederationOptions latest = ReadRepeatable(accepted);
            FederationOptions options = runs.Find(first) is { } stored && StoredColumns.OptionsOf(stored) is { } original
                ? original with { Name = latest.Name, Data = latest.Data }
                : latest;
            var settings = new SuccessorSettings(runs.Store, roster);
            return new RunLine(first, accepted, settings.Derive(options, name, first))
            {
                Changes = settings.Changes is [] ? null : settings.Changes,
                Open = successors is [.., { Record: { } last }] ? DescribeOpen(last, members, roster) : null,
            };
        }
        catch (MalformedInputException error)
        {
            problem = Problems.BadSettings(error.Message);
            return null;
        }
    }

    /// <summary>Returns null while the verdict is open, and for a successor without a model.</summary>
    public RunVerdict? FindVerdict(string run)
    {
        if (runs.Store.Documents.Find(Kind, run) is { } json)
        {
            return JsonSerializer.Deserialize(json, AdminJson.Default.RunVerdict);
        }

        if (runs.RecordOf(run) is not { Link: { } link, End: { } end, IsDeleted: false })
        {
            return null;
        }

        if (end.Outcome != RunOutcome.Finished)
        {
            return runs.RowOf(run).Partial is null ? null : new(VerdictKind.NotJudged, "The model is a partial result.");
        }

        SuccessorGate CreateGate() => new(ReadResult(run), ReadResult(link.Predecessor));
        if (FindObstacle(run, link) is { } obstacle)
        {
            return CreateGate().DecideWithout(obstacle);
        }

        if (FindComparison(run, ListMembers(link.Line)) is not { End: { } compared } comparison)
        {
            return null;
        }

        if (studies.Find(comparison.Name)?.Result.Analyses is not [{ Comparison: { } found }])
        {
            string cause = comparison.IsDeleted ? "it was deleted" : LifecycleText.ExplainEnd(compared).TrimEnd('.');
            return CreateGate().DecideWithout($"run {comparison.Name} has no result: {cause}");
        }

        // This verdict is final, and must outlast the results from which it follows.
        RunVerdict verdict = CreateGate().Decide(found);
        runs.Store.Documents.TryReplace(
            Kind, run, expected: null, JsonSerializer.Serialize(verdict, AdminJson.Default.RunVerdict));
        return verdict;
    }

    private static RunRecord? FindComparison(string run, RunEntry[] members) =>
        members.LastOrDefault(entry => entry.Record!.Link!.Compared == run)?.Record;

    private bool IsTaken(string name) => runs.Find(name) is not null;

    private string? FindObstacle(string run, RunLink link)
    {
        if (runs.Deleted(link.Predecessor) is not null)
        {
            return $"the model of run {link.Predecessor} was deleted";
        }

        return StoredColumns.OptionsOf(runs.Find(run)!) is { } options
            ? SuccessorSettings.FindObstacle(options)
            : "this release cannot read the run's settings";
    }

    private RunEntry[] ListMembers(string first) =>
        [.. runs.Store.Records.List(new RunFilter()).Where(entry => entry.Record?.Link?.Line == first)];

    /// <exception cref="MalformedInputException">The run has no model that another could succeed.</exception>
    private FederationOptions ReadRepeatable(string run)
    {
        FederationOptions options = StartedRuns.OptionsOf(runs.Reader, runs.Store, run);
        string? refusal = runs.RecordOf(run) switch
        {
            null => "it has no record. Begin a new line with `fedactors start`.",
            { Parent: { } main } => $"it is a step of run {main}. Name that run instead.",
            _ when options is { TrainsModel: false } or { Run.IsEvaluation: true } =>
                "it trains no model, so nothing can succeed it. Repeat an analysis or a score with `fedactors start`.",
            { End: null } => $"it has not ended. `fedactors results --run {run} --wait` waits for it.",
            { End.Outcome: not RunOutcome.Finished } =>
                "it has not finished, so it has no model to beat. Begin a new line with `fedactors start`.",
            { IsDeleted: true } => "its model, the last accepted one, was deleted. Begin a new line with `fedactors start`.",
            _ => null,
        };
        return refusal is null ? options : throw new MalformedInputException($"run {run}", refusal);
    }

    private OpenSuccessor? DescribeOpen(RunRecord successor, RunEntry[] members, SiteRoster roster)
    {
        string run = successor.Name;
        bool isOpen = successor is { End: null }
            || (successor is { End.Outcome: RunOutcome.Finished, IsDeleted: false } && FindVerdict(run) is null);
        if (!isOpen)
        {
            return null;
        }

        RunRecord? comparison = FindComparison(run, members);
        SuccessorStage stage = (successor.End, comparison) switch
        {
            (null, _) => SuccessorStage.Training,
            (_, null) => SuccessorStage.Trained,
            _ => SuccessorStage.Comparing,
        };
        string name = $"{run}-comparison";
        name = comparison?.Name ?? (IsTaken(name) ? NextRun.NameAfter(name, IsTaken) : name);
        return new OpenSuccessor(
            run, stage, name, SuccessorSettings.Write(StartedRuns.OptionsOf(runs.Reader, runs.Store, run)),
            [.. ListSites(run).Except(roster.Revoked)], ListSites(successor.Link!.Predecessor));
    }

    /// <summary>Returns the sites of a study's last sum, or those whose updates are in a network.</summary>
    private string[] ListSites(string run)
    {
        if (studies.FindModel(run) is { } result)
        {
            return [.. result.Attendance?.Cohort.Select(each => each.Site) ?? result.Study.Sites];
        }

        return [.. (findScores(run)?.Participation ?? []).Where(site => site.Counted > 0).Select(site => site.Name)];
    }

    private TrainedRun ReadResult(string run)
    {
        CentresSummary? scores = findScores(run);
        IEnumerable<(string? Site, long? Rows)> sites = studies.FindModel(run) is { } study
            ? study.Participants.Sites.Select(site => ((string?)site.Site, site.Analysed))
            : scores?.Rows.Select(site => (site.Name, (long?)site.Examples)) ?? [];
        Dictionary<string, long> rows = sites.Where(each => each is { Site: not null, Rows: > 0 })
            .ToDictionary(each => each.Site!, each => each.Rows!.Value);
        return new(run, scores?.Summary, rows);
    }
}
