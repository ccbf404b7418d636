namespace FedActors.Computations.Agreement;

/// <summary>
/// Chooses the sites that a model's run cannot do without. These functions only foresee what the nodes will accept: each node
/// enforces its own <see cref="SiteConsent"/>.
/// </summary>
internal static class StudyCore
{
    /// <summary>Returns <see cref="Study.Core"/> in ordinal order, or null if the run must keep fixed sites.</summary>
    public static IReadOnlyList<string>? Choose(IReadOnlyList<(string Site, SiteTable Table)> sites, bool isMasked)
    {
        if (sites.Any(each => each.Table.Consent is null))
        {
            return null;
        }

        Dictionary<string, SiteConsent> terms = sites.ToDictionary(each => each.Site, each => each.Table.Consent!);
        if (!isMasked)
        {
            return terms.Values.All(each => each.SitesMin == 1) && ListExposed(sites, [], [.. terms.Keys]) is [] ? [] : null;
        }

        // The padding comes from the remembered core if possible, and last from sites whose sums may be known.
        string[] ranked =
        [
            .. terms.Keys.OrderBy(site => terms[site].IsGiven)
                .ThenBy(site => terms[site].History?.Core.Contains(site) != true)
                .ThenBy(site => terms[site].History?.Revealed.Contains(site) == true)
                .ThenBy(site => site, StringComparer.Ordinal),
        ];
        return Enumerable.Range(0, ranked.Length + 1)
            .Select(size => ranked[..size].Order(StringComparer.Ordinal).ToArray())
            .FirstOrDefault(core => terms.All(each => each.Value.ValidateCore(each.Key, core) is null)
                && ListExposed(sites, core, ranked) is []);
    }

    /// <summary>Returns the absent sites without which these sites would refuse the run, because of earlier runs.</summary>
    public static string[] ListAwaited(IReadOnlyList<(string Site, SiteTable Table)> sites, bool isMasked)
    {
        string[] present = [.. sites.Select(each => each.Site)];
        (string, SiteTable)[] strict = [.. sites.Where(each => each.Table.Consent is { AllowsRepeats: false })];
        string[] hidden = isMasked ? present : [];
        return Choose(sites, isMasked) is null ? [.. ListExposed(strict, hidden, present).Except(present)] : [];
    }

    /// <summary>Returns why a site may not join a study that has begun, as a clause, or null if it may.</summary>
    /// <param name="study">The study with the sites that it has admitted so far.</param>
    public static string? ValidateNewcomer(Study study, string site, SiteTable table)
    {
        if (study.Core is not { } core)
        {
            return "the run keeps the sites with which it began";
        }

        if (table.Consent is not { } consent)
        {
            return $"{site} needs fixed sites: it is a region, runs an earlier release, or counts its threshold over all sites";
        }

        if (consent.ValidateCore(site, core, study.IsMasked) is { } refusal)
        {
            return refusal;
        }

        return ListExposed([(site, table)], core, [.. study.Sites, site]) is [_, ..] exposed
            ? $"comparing the run with earlier runs of {site} would reveal the contribution of {string.Join(" and ", exposed)}"
            : null;
    }

    private static string[] ListExposed(
        IReadOnlyList<(string Site, SiteTable Table)> sites, IReadOnlyList<string> core, string[] all) =>
        [.. sites.SelectMany(each => each.Table.Consent?.History?.ListExposed(core, [.. all.Except(core)]) ?? []).Distinct()];
}
