namespace FedActors.Computations.Agreement;

/// <summary>
/// Chooses the sites that a model's run cannot do without. These functions only foresee what the nodes will accept: each node
/// enforces its own <see cref="SiteConsent"/>.
/// </summary>
internal static class StudyCore
{
    /// <summary>Returns <see cref="Study.Core"/> in ordinal order, or null if the run must keep fixed sites.</summary>
    public static IReadOnlyList<string>? Choose(
        IReadOnlyList<(string Site, SiteTable Table)> sites, bool isMasked, ChangeDecisions? decisions = null)
    {
        decisions ??= ChangeDecisions.None;
        string[] idle = ListIdle(sites);
        sites = [.. sites.Select(each =>
            idle.Contains(each.Site) ? (each.Site, each.Table with { Consent = each.Table.IdleConsent }) : each)];
        if (sites.Any(each => each.Table.Consent is null))
        {
            return null;
        }

        Dictionary<string, SiteConsent> terms = sites.ToDictionary(each => each.Site, each => each.Table.Consent!);
        if (!isMasked)
        {
            bool allowSingleSums = terms.Values.All(each => each.SitesMin == 1);
            return allowSingleSums && ListExposed(sites, [], [.. terms.Keys], decisions) is [] ? [] : null;
        }

        // The padding comes from the remembered core if possible, and last from sites whose sums may be known.
        string[] ranked =
        [
            .. terms.Keys.Except(idle).OrderBy(site => terms[site].IsGiven)
                .ThenBy(site => terms[site].History?.Core.Contains(site) != true)
                .ThenBy(site => terms[site].History?.Revealed.Contains(site) == true)
                .ThenBy(site => site, StringComparer.Ordinal),
        ];
        string[]? FindSmallest(ChangeDecisions known) => Enumerable.Range(0, ranked.Length + 1)
            .Select(size => ranked[..size].Order(StringComparer.Ordinal).ToArray())
            .FirstOrDefault(core => terms.All(each => each.Value.ValidateCore(each.Key, core) is null)
                && ListExposed(sites, core, [.. ranked, .. idle], known) is []);

        // A consent is used only if no core can do without it.
        return FindSmallest(ChangeDecisions.None) ?? FindSmallest(decisions);
    }

    /// <summary>
    /// Returns the sites below their threshold that leave out their rows if the run gets a core. With their rows they would fix
    /// the run's sites, and could cost the others their scores. They keep their rows if they outnumber the others, because only
    /// then can they hold most of the rows.
    /// </summary>
    public static string[] ListIdle(IReadOnlyList<(string Site, SiteTable Table)> sites)
    {
        string[] small =
            [.. sites.Where(each => each.Table is { Consent: null, IdleConsent: not null }).Select(each => each.Site)];
        return sites.Count - small.Length >= Math.Max(small.Length, SecAggSetting.PairSize) ? small : [];
    }

    /// <summary>Returns why a site may not join a study that has begun, as a clause, or null if it may.</summary>
    /// <param name="study">The study with the sites that it has admitted so far.</param>
    public static string? ValidateNewcomer(Study study, string site, SiteTable table, ChangeDecisions? decisions = null)
    {
        if (study.Core is not { } core)
        {
            return "the run keeps the sites with which it began";
        }

        if (table.IdleConsent is not null)
        {
            return $"{site} has fewer rows than its node.policy.cell-min";
        }

        if (table.Consent is not { } consent)
        {
            return $"{site} needs fixed sites: it is a region, or counts its threshold over all sites";
        }

        if (consent.ValidateCore(site, core, study.IsMasked) is { } refusal)
        {
            return refusal;
        }

        return ListExposed([(site, table)], core, [.. study.Sites, site], decisions ?? ChangeDecisions.None) is [_, ..] exposed
            ? $"comparing the run with earlier runs of {site} would reveal the contribution of {string.Join(" and ", exposed)}"
            : null;
    }

    private static string[] ListExposed(
        IReadOnlyList<(string Site, SiteTable Table)> sites, IReadOnlyList<string> core, string[] all, ChangeDecisions decisions)
    {
        string[] outside = [.. all.Except(core)];
        return [.. sites.SelectMany(each => decisions.ListObjections(each.Site, each.Table.Consent?.History, core, outside))
            .Distinct()];
    }
}
