namespace FedActors.Computations.Scoring;

/// <summary>Chooses the sites whose test scores are summed under masks.</summary>
internal static class ScoreCohort
{
    /// <summary>
    /// Returns the sites that have prediction counts. If there are too few, returns the sites that have named metrics instead,
    /// with their prediction counts removed.
    /// </summary>
    public static Dictionary<ClientId, JudgedModel> OfMaskedRun(IReadOnlyDictionary<ClientId, JudgedModel> sites, int quorum)
    {
        var scored = sites.Where(site => site.Value.HasScores).ToDictionary();
        var named = sites.Where(site => site.Value.HasMetrics)
            .ToDictionary(site => site.Key, site => site.Value with { Classes = 0, Outputs = 0 });
        return scored.Count >= quorum || named.Count <= scored.Count ? scored : named;
    }

    /// <summary>
    /// Returns the sites that have prediction counts, or none if a sum is impossible or would add nothing to their reports.
    /// Sites with fewer test rows than their threshold take part only if there are three of them, because subtracting the other
    /// sites' reports from the total leaves their sum.
    /// </summary>
    /// <param name="exported">The round of the exported model.</param>
    public static Dictionary<ClientId, JudgedModel> OfUnmaskedRun(
        IReadOnlyDictionary<ClientId, JudgedModel> sites, IEnumerable<(ClientId Client, CentreReport Report)> reports,
        int exported)
    {
        var reported = reports.Where(site => site.Report.Round == exported).ToDictionary();
        bool IsExact(ClientId site) => reported.GetValueOrDefault(site)?.Scores is { Detail: ScoreDetail.Exact };

        var scored = sites.Where(site => site.Value.HasScores).ToDictionary();
        var large = scored.Where(site => site.Value.HasEnoughRows != false).ToDictionary();
        Dictionary<ClientId, JudgedModel> cohort = scored.Count - large.Count >= SecAggSetting.CohortMin ? scored : large;
        bool addsNothing = cohort.Keys.All(IsExact) || cohort.Count < reported.Values.Count(report => report.Scores is not null);
        return addsNothing || cohort.Count < SecAggSetting.CohortMin ? [] : cohort;
    }
}
