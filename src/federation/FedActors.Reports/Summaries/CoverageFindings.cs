namespace FedActors.Reports.Summaries;

/// <summary>Finds the sites and classes that a model or its score does not fully cover.</summary>
internal static class CoverageFindings
{
    /// <param name="nameOf">Returns the name of the site with the given number.</param>
    public static IEnumerable<Finding> CheckModel(RunOptions run, RoundRecord last, Func<int, string> nameOf)
    {
        if (last.Control is not { } control || run.Automatic is null)
        {
            yield break;
        }

        int exported = (last.Best?.Round ?? last.Round).Value;
        foreach (IGrouping<int, MissingSite> together in ListDeparted(last).GroupBy(site => site.Since))
        {
            yield return new Finding.SitesDeparted([.. together.Select(site => nameOf(site.Site))], together.Key, exported);
        }

        if (control.JoinedAt is { } joined && exported < joined)
        {
            yield return new Finding.ModelPredatesJoin(joined, exported);
        }

        if (control.Seen.Count > 1 && new AutomaticRound(run, control, last.Round.Value).RoundsNeeded is { } needed)
        {
            yield return new Finding.FewRounds(run.RoundsMax, needed);
        }
    }

    /// <summary>Checks a cluster's score, which comes from the sites that are present at the end.</summary>
    /// <param name="classes">The names of the classes; null if they are only numbered.</param>
    public static Finding[] CheckScore(CentresSummary scores, RoundRecord last, IReadOnlyList<string>? classes)
    {
        if (!(scores.MetricsCentres < scores.TookPart))
        {
            return [];
        }

        // A masked total does not list its sites, but it lacks those that have left.
        bool IsOmitted(CentreRow site) => scores.MetricsSites is { } scored
            ? !scored.Contains(site.Name) : !last.Cohort.Contains(new ClientId(site.Centre));
        string[] sites = [.. scores.Rows.Where(site => site.Counted > 0 && IsOmitted(site)).Select(site => site.Name!)];
        if (sites.Length > scores.TookPart - scores.MetricsCentres)
        {
            sites = [];
        }

        IEnumerable<int> unscored = scores.Metrics?.Classes?.Where(each => each.Examples == 0).Select(each => each.Class)
            ?? last.Control?.Protection?.Classes ?? [];

        // Beside an absent site's name, a class shows its holder. Only a site that has listed its classes allows that.
        unscored = sites.Length == 0 ? unscored : unscored.Intersect(last.Control?.Classes ?? []);
        string[] labels = [.. unscored.Select(label => classes?.ElementAtOrDefault(label) ?? $"{label}")];
        return sites.Length + labels.Length == 0 ? [] : [new Finding.ScoreIncomplete(sites, labels)];
    }

    /// <summary>Returns the sites that have missed more than a few rounds at the end.</summary>
    public static IEnumerable<MissingSite> ListDeparted(RoundRecord last) =>
        last.Control?.Missing?.Where(site => last.Round.Value - site.Since >= ValidationPool.Chances) ?? [];
}
