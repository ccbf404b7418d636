namespace FedActors.Core.Queries;

/// <summary>The sites that answer the queries of a computation, and whether their answers are masked.</summary>
/// <param name="Cohort">The sites with which the run begins, in ascending order.</param>
internal sealed record QueryOptions(IReadOnlyList<ClientId> Cohort, bool IsMasked)
{
    /// <summary>The sites' names by slot, for messages. If null, messages use the sites' numbers.</summary>
    public IReadOnlyList<string>? Names { get; init; }

    /// <summary>The sites that must do their full work in every sum, if the others may change; null if none may.</summary>
    public IReadOnlyList<ClientId>? Core { get; init; }

    /// <summary>Returns the name of a site that may join beyond <see cref="Cohort"/>, or null for any other.</summary>
    public Func<ClientId, string?> FindNewcomer { get; init; } = _ => null;

    public bool Admits(ClientId site) => Cohort.Contains(site) || FindNewcomer(site) is not null;

    public string NameOf(ClientId site)
    {
        int slot = Cohort.ToList().IndexOf(site);
        return (slot < 0 ? FindNewcomer(site) : Names?[slot]) ?? site.ToString();
    }

    public IReadOnlyList<string> NamesOf(IEnumerable<ClientId> sites) => [.. sites.Where(Admits).Order().Select(NameOf)];

    /// <summary>Returns a sentence that explains why the options are invalid, or null if they are valid.</summary>
    public string? Validate()
    {
        if (Cohort.Count == 0 || Cohort.Zip(Cohort.Skip(1)).Any(pair => pair.First.Value >= pair.Second.Value))
        {
            return "The cohort of a computation must list one or more sites, each once and in ascending order.";
        }

        int sitesMin = SecAggSetting.CountSitesMin(Core?.Count);
        return IsMasked && Cohort.Count < sitesMin
            ? $"Secure aggregation needs {sitesMin} or more sites, but the computation has only {Cohort.Count}: "
                + "each site could derive the other's answer from the sum. Add a site, or set aggregation.encryption = none."
            : null;
    }

    /// <summary>Returns the metadata for the given query, as sent in tasks before the masking keys have been agreed.</summary>
    public QueryTask TaskOf(Query query) =>
        new(QueryBlob.LengthFor(query.Body.Length), query.AnswerLength + (IsMasked ? 1 : 0), IsMasked, Keys: null)
        {
            Purpose = query.Purpose, IsSampled = query.IsSampled, IsScoring = query.IsScoring,
        };
}
