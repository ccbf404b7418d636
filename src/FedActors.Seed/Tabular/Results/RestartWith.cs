namespace FedActors.Seed.Tabular.Results;

/// <summary>Derives the run that <c>resume --with</c> starts: the same settings, with sites that came too late.</summary>
internal sealed class RestartWith(RunCatalog runs, StoredStatements statements)
{
    /// <summary>Adds the words of the added sites to the run's schema.</summary>
    /// <exception cref="MalformedInputException">The run cannot be restarted with these sites.</exception>
    public FederationOptions WidenTraining(FederationOptions run, IReadOnlyList<string> added)
    {
        if (run.Model is not { IsKnownToSites: false, From: null })
        {
            throw Refuse(run, $"its initial model has a fixed shape. {GrowthRules.AdviseRestart(run, added[0])}.");
        }

        IEnumerable<AddedWord> refused = RefusedWords.Load(runs.Store, run.Name)
            .Where(verdict => added.Contains(verdict.Refusal!.Site)).SelectMany(verdict => verdict.ForRestart ?? [])
            .Select(word => word.AddIn(0));
        AddedWord[] words = [.. (StoredEnds.LastOf(runs.Store, run.Name)?.Added ?? []).Concat(refused)
            .DistinctBy(word => (word.Column, CategoryKey.Of(word.Word)))];
        bool needsSoftmax = run.Model.Kind == ModelKind.Logistic && words.Any(word => word.Column is null);
        return run with
        {
            Model = run.Model with { Kind = needsSoftmax ? ModelKind.Softmax : run.Model.Kind },
            Data = run.Data with { AgreedSchema = null, Schema = run.Data.Schema?.Append(words) },
        };
    }

    /// <exception cref="MalformedInputException">The run cannot be restarted with these sites.</exception>
    public StudyOptions WidenStudy(StudyOptions run, RegisteredRun known, IReadOnlyList<string> added, RunProgress? led)
    {
        if (run.Plan.Privacy is not null)
        {
            throw Refuse(run, "its sites would spend its epsilon again. Start a new run with run.sites.");
        }

        IReadOnlyList<string> sites =
            StudyStart.ListSites(runs.Store, run, FixedCohort.Find(runs.Store, known.RunId, known.Configuration)?.Study);
        if (sites.Count == 0)
        {
            throw Refuse(run, "its list of sites is not final yet, so every connected site can still take part.");
        }

        if (added.FirstOrDefault(sites.Contains) is { } present)
        {
            throw Refuse(run, $"{present} is already one of its sites.");
        }

        string[] strict = led is { HasEnded: false } ? led.SitesWith(site => site.RefusesChangedSites) : [];
        ChangeDecisions decisions = statements.ReadDecisions(run);
        if (decisions.ListUncovered(strict, added) is [_, ..] objections)
        {
            throw Refuse(run, $"nothing was changed: {decisions.Explain(objections)}.");
        }

        return run with { Run = StudyStart.FixSites(run.Run, [.. sites.Union(added)]) };
    }

    private static MalformedInputException Refuse(FederationOptions run, string reason) => new($"run {run.Name}", reason);
}
