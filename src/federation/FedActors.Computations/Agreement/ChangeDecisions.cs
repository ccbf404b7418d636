namespace FedActors.Computations.Agreement;

/// <summary>
/// Decides whose decision a change of sites still needs. A node applies it to what it has verified, and a seed node to what it
/// has been sent.
/// </summary>
/// <param name="statements">The latest statement of each site that has made one.</param>
/// <param name="removed">The key digest of each revoked site.</param>
internal sealed class ChangeDecisions(
    IReadOnlyDictionary<string, SiteStatement> statements, IReadOnlyDictionary<string, string> removed, string dataSet)
{
    public const string ConsentCommand = "`fedactors site consent`";

    public static ChangeDecisions None { get; } =
        new(new Dictionary<string, SiteStatement>(), new Dictionary<string, string>(), DataSetRules.DefaultName);

    /// <summary>Says why a newcomer is left out, as a clause.</summary>
    public static string ExplainNewcomer(string site) =>
        $"results with and without {site} would reveal its totals, and it has not consented to that. Its steward can consent "
        + $"with {ConsentCommand}, and it then takes part in the next run";

    public bool Agrees(string site) => statements.GetValueOrDefault(site) is { } own
        && (own.Consents ?? own.OwnSums?.Contains(dataSet, StringComparer.OrdinalIgnoreCase) == true);

    /// <inheritdoc cref="SiteStatement.Consents"/>
    public bool? FindAnswer(string site) => statements.GetValueOrDefault(site)?.Consents;

    /// <summary>Whether one site may answer although the run exposes another site, or itself.</summary>
    /// <param name="allowsRepeats">Whether the answering site's <see cref="SiteConsent.AllowsRepeats"/> applies.</param>
    public bool Covers(string answering, string exposed, bool allowsRepeats)
    {
        if (Agrees(exposed))
        {
            return true;
        }

        return removed.TryGetValue(exposed, out string? key)
            ? allowsRepeats || statements.GetValueOrDefault(answering)?.Removals?.Contains(key) == true
            : allowsRepeats && FindAnswer(exposed) is null;
    }

    /// <summary>Returns the sites for whose sake a site must refuse a run.</summary>
    /// <param name="together">The sites that are in every sum of the run.</param>
    /// <param name="outside">Its other sites, whose own sums the seed node may learn.</param>
    /// <param name="allowsRepeats">See <see cref="Covers"/>.</param>
    public string[] ListObjections(
        string answering, CohortHistory? history, IReadOnlyList<string> together, IReadOnlyList<string> outside,
        bool allowsRepeats = false)
    {
        string[] exposed = history?.ListExposed(together, outside, site => FindAnswer(site) == false) ?? [];
        return [.. exposed.Where(site => !Covers(answering, site, allowsRepeats))];
    }

    /// <summary>Returns the objections of sites without <see cref="SiteConsent.AllowsRepeats"/> to a known change.</summary>
    public Objection[] ListUncovered(IEnumerable<string> answering, IEnumerable<string> changed) =>
    [
        .. from site in answering
           from exposed in changed
           where !Covers(site, exposed, allowsRepeats: false)
           select new Objection(site, exposed),
    ];

    /// <summary>Says what a run would reveal, whose decision it needs, and the command for that. It has no full stop.</summary>
    /// <param name="earlier">The runs with which this one could be compared.</param>
    public string Explain(IReadOnlyList<Objection> objections, string earlier = "earlier runs")
    {
        string[] exposed = [.. objections.Select(each => each.Exposed).Distinct().Order(StringComparer.Ordinal)];
        List<string> sentences = [DescribeDanger(earlier, exposed)];
        if (Array.FindAll(exposed, site => !removed.ContainsKey(site)) is [_, ..] valid)
        {
            string names = string.Join(" and ", valid);
            sentences.Add($"That needs the consent of {names}, which a site's steward gives with {ConsentCommand}");
        }

        foreach (string site in exposed.Where(removed.ContainsKey))
        {
            IEnumerable<string> stewards = objections.Where(each => each.Exposed == site).Select(each => each.Answering);
            sentences.Add($"Because {site} is revoked, each other site's steward must approve that once, with `fedactors site "
                + $"approve --without {site}`. That is still needed at {string.Join(", ", stewards)}");
        }

        return string.Join(". ", sentences);
    }

    public static string DescribeDanger(string earlier, IEnumerable<string> exposed) =>
        $"despite secure aggregation, comparing this run with {earlier} reveals the contribution of "
        + string.Join(" and ", exposed);
}

/// <summary>A site must refuse a run, because the run exposes a site for which nobody has agreed.</summary>
internal sealed record Objection(string Answering, string Exposed);
