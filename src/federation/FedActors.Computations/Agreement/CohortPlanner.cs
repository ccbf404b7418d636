namespace FedActors.Computations.Agreement;

/// <summary>
/// Foresees, before a study's first query, whether its sites will accept a change of sites. Each node enforces the same
/// <see cref="ChangeDecisions"/> itself.
/// </summary>
/// <param name="present">The sites that are ready, each with its terms if it has stated any.</param>
internal sealed class CohortPlanner(IReadOnlyDictionary<string, SiteConsent?> present, ChangeDecisions decisions, bool isMasked)
{
    /// <summary>The sites that may still come. A site that is revoked or has declined is not among them.</summary>
    public IReadOnlyCollection<string> Awaitable { get; init; } = [];

    /// <summary>The fewest sites with which the run may leave out a newcomer; null if it must keep all of its sites.</summary>
    public int? SitesMin { get; init; }

    /// <summary>Whether these sites would get a core, which all of them accept.</summary>
    public Func<string[], bool> HasCore { get; init; } = _ => false;

    private IEnumerable<(string Site, SiteConsent Terms, CohortHistory History)> Remembering =>
        from each in present.OrderBy(each => each.Key, StringComparer.Ordinal)
        where each.Value?.History is not null
        select (each.Key, each.Value!, each.Value!.History!);

    public CohortPlan Plan()
    {
        string[] missed = KeepAbsent(Remembering.SelectMany(each => each.History.Latest));
        string[] owed = KeepAbsent(Remembering.SelectMany(each => ListOwed(each.Site, each.Terms, each.History)));
        string[] all = [.. present.Keys.Order(StringComparer.Ordinal)];
        if (owed is [] && Accept(all))
        {
            return new CohortPlan.Begin([]);
        }

        string[] newcomers =
        [
            .. ListObjections([.. all, .. missed]).Where(IsAboutNewcomer).Select(each => each.Exposed).Distinct(),
        ];
        string[] leftOut = all.Length + missed.Length - newcomers.Length >= SitesMin ? newcomers : [];
        string[] cohort = [.. all.Except(leftOut)];
        if (owed is [] && Accept(cohort))
        {
            return new CohortPlan.Begin(leftOut);
        }

        if (ListObjections([.. cohort, .. owed]) is [])
        {
            return new CohortPlan.Wait(owed, owed);
        }

        // The absence of a consenting site can still expose the sites that it has hidden.
        return ListObjections([.. cohort, .. missed]) is [_, ..] lasting
            ? new CohortPlan.Refuse(lasting)
            : new CohortPlan.Wait(missed, [.. ListObjections(cohort).Select(each => each.Exposed).Union(owed)]);
    }

    private string[] KeepAbsent(IEnumerable<string> sites) =>
        [.. sites.Intersect(Awaitable).Except(present.Keys).Order(StringComparer.Ordinal)];

    /// <summary>An outage never overrides a site's decision, however many sites it takes.</summary>
    private IEnumerable<string> ListOwed(string site, SiteConsent terms, CohortHistory history) =>
        history.ListHidden().Where(other => !decisions.Covers(site, other, terms.AllowsRepeats));

    private bool Accept(string[] cohort) => ListObjections(cohort) is [] || HasCore(cohort);

    private bool IsAboutNewcomer(Objection objection) =>
        present.ContainsKey(objection.Exposed) && !present[objection.Answering]!.History!.Latest.Contains(objection.Exposed);

    private Objection[] ListObjections(string[] cohort) =>
    [
        .. from each in Remembering
           where cohort.Contains(each.Site)
           from exposed in decisions.ListObjections(
               each.Site, each.History, isMasked ? cohort : [], isMasked ? [] : cohort, each.Terms.AllowsRepeats)
           select new Objection(each.Site, exposed),
    ];
}

/// <summary>What a study can do with the sites that are ready.</summary>
internal abstract record CohortPlan
{
    private CohortPlan()
    {
    }

    /// <param name="LeftOut">The newcomers that have not consented.</param>
    public sealed record Begin(IReadOnlyList<string> LeftOut) : CohortPlan;

    /// <summary>The run cannot begin without these absent sites, however long it has waited.</summary>
    /// <param name="Exposed">The sites whose consent would end the wait.</param>
    public sealed record Wait(IReadOnlyList<string> Absent, IReadOnlyList<string> Exposed) : CohortPlan;

    /// <summary>The run needs a person's decision.</summary>
    public sealed record Refuse(IReadOnlyList<Objection> Objections) : CohortPlan;
}
