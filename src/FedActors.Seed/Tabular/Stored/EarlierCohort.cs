namespace FedActors.Seed.Tabular.Stored;

/// <summary>
/// The sites of the latest exact study, or of the latest masked training in rounds, on a data set. It lets a seed node say at
/// the start of a run whose decision the run needs.
/// </summary>
/// <param name="History">The fullest history that a site has reported, with that run added.</param>
/// <param name="Allowing">The sites whose <see cref="SiteConsent.AllowsRepeats"/> was set.</param>
internal sealed record EarlierCohort(CohortHistory History, IReadOnlyList<string> Allowing)
{
    private const string Kind = "cohort";

    /// <summary>The columns of a study; null after training in rounds.</summary>
    public IReadOnlyList<string>? Columns { get; init; }

    public string? Where { get; init; }

    /// <summary>Training in rounds is compared with the latest study, unless there has been masked training.</summary>
    public static EarlierCohort? Find(FederationStore store, FederationOptions run) =>
        (store.Documents.Find(Kind, NameOf(run, run is StudyOptions))
            ?? (run is StudyOptions ? null : store.Documents.Find(Kind, NameOf(run, isStudy: true)))) is { } text
            ? JsonSerializer.Deserialize(text, CohortJson.Default.EarlierCohort) : null;

    public static EarlierCohort OfStudy(Study study, IReadOnlyDictionary<string, SiteConsent?> sites)
    {
        IReadOnlyList<string> together = study.IsMasked ? study.Core ?? study.Sites : [];
        CohortHistory fullest = sites.Values.Select(terms => terms?.History).OfType<CohortHistory>()
            .MaxBy(history => history.Groups.Count + history.Revealed.Count) ?? CohortHistory.Empty;
        return new(
            fullest.Add(together, [.. study.Sites.Except(together)], isCore: study is { IsMasked: true, Core: not null }),
            [.. sites.Where(each => each.Value?.AllowsRepeats == true).Select(each => each.Key)])
        {
            Columns = [.. study.Columns.Select(column => column.Name)],
        };
    }

    /// <summary>Returns the terms that a site is expected to state.</summary>
    public SiteConsent? ExpectTerms(string site) => History.Latest.Contains(site)
        ? new(IsGiven: false) { History = History, AllowsRepeats = Allowing.Contains(site) } : null;

    /// <summary>A concurrent run may win the race, because either cohort serves for a forecast.</summary>
    public void Save(FederationStore store, FederationOptions run)
    {
        string name = NameOf(run, run is StudyOptions);
        string text = JsonSerializer.Serialize(this with { Where = run.Data.Request.Where }, CohortJson.Default.EarlierCohort);
        if (store.Documents.Find(Kind, name) is var before && before != text)
        {
            store.Documents.TryReplace(Kind, name, before, text);
        }
    }

    private static string NameOf(FederationOptions run, bool isStudy) =>
        $"{(isStudy ? "study" : "training")} {StoredStatements.NameDataSet(run).ToLowerInvariant()}";
}
