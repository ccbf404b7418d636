namespace FedActors.Computations.Scoring;

/// <summary>The masked sum of the exported model's test scores that the sites' reports allow, on any host.</summary>
/// <param name="Cohort">The sites that contribute.</param>
/// <param name="Problem">Why there is no sum, as a clause; null if there is one.</param>
internal sealed record ScoreSum(IReadOnlyDictionary<ClientId, JudgedModel> Cohort, string? Problem)
{
    /// <summary>The classes and outputs, which are the same at all sites of a sum.</summary>
    public JudgedModel Shape => Cohort.Values.First();

    /// <summary>The threshold for the totals.</summary>
    public int CellMin => Cohort.Values.Max(site => site.CellMin ?? DataSetRules.CellMinDefault);

    /// <summary>Whether the sum includes <see cref="ScoreCounts.FourthPowers"/>.</summary>
    public bool HasPowers => Cohort.Values.All(site => site is { Outputs: > 0, HasFourthPowers: true });

    /// <param name="reports">Each site's latest unmasked report.</param>
    /// <param name="exported">The round of the exported model.</param>
    public static ScoreSum Plan(
        RunOptions run, IReadOnlyDictionary<ClientId, JudgedModel> evaluated,
        IEnumerable<(ClientId Client, CentreReport Report)> reports, int exported)
    {
        Dictionary<ClientId, JudgedModel> cohort = run.Encryption is null
            ? ScoreCohort.OfUnmaskedRun(evaluated, reports, exported)
            : ScoreCohort.OfMaskedRun(evaluated, Math.Max(run.ScoringSitesMin, run.MaskedSitesMin));
        return new ScoreSum(cohort, Validate(cohort.Values, run));
    }

    /// <summary>
    /// Returns the reports that must replace the sites' own once the sum is known. They lose their counts by class if a summed
    /// site has withheld its own, which are the total minus the others.
    /// </summary>
    public (ClientId Client, CentreReport Report)[] WithholdClassCounts(
        IEnumerable<(ClientId Client, CentreReport Report)> reports)
    {
        var counted = reports.Where(site => site.Report.Scores is { Classes: > 0 }).ToDictionary();
        return Cohort.Keys.All(counted.ContainsKey)
            ? []
            : [.. counted.Select(site => (site.Key, site.Value with { Scores = null }))];
    }

    private static string? Validate(IReadOnlyCollection<JudgedModel> sites, RunOptions run)
    {
        if (sites.DistinctBy(site => (site.Classes, site.Outputs)).Count() > 1)
        {
            return "the sites' models have different classes";
        }

        if (sites.Count < run.ScoringSitesMin)
        {
            string need = run.Encryption is { FollowsQuorum: true } ? "a masked sum needs" : "run.uploads-min is";
            return $"only {Figures.Count(sites.Count, "site")} evaluated the model, but {need} {run.ScoringSitesMin}";
        }

        return sites.Count > ScoreDigits.SitesMax ? $"more than {ScoreDigits.SitesMax} sites evaluated the model" : null;
    }
}
