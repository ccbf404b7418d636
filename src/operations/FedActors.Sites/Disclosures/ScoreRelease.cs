namespace FedActors.Sites.Disclosures;

/// <summary>
/// What a site discloses about a model's scores on its test rows. A node logs and sends it; a rehearsal passes it on.
/// </summary>
internal static class ScoreRelease
{
    /// <summary>Returns the part of an evaluation that may leave the site unmasked.</summary>
    /// <param name="metrics">The metrics that both the site's policy and the run's settings allow.</param>
    public static CentreReport Report(CentreReport found, MetricsPolicy metrics, ISecretRandomness noise) =>
        metrics.Release(ScoreDisclosure.Limit(found, metrics.CellMin), noise);

    /// <summary>Returns the part of an evaluation that the site's policy allows under masks, or null.</summary>
    public static SiteScores? Offer(CentreReport found, MetricsPolicy metrics) => SiteScores.Of(
        metrics.Allows(SiteMetrics.TestScores) ? found.Scores?.Open() : null,
        ScoreDisclosure.Limit(found, metrics.CellMin).Metrics?.Where(metrics.Allows).OrNull());

    /// <summary>
    /// Returns the scores if they may enter the masked sum. In an unmasked run, the seed node can subtract the other sites'
    /// reports from the total, so small counts enter it only if the site applies its threshold over all sites.
    /// </summary>
    public static SiteScores? KeepSummable(SiteRun part, SiteScores? scores) =>
        part is { Description.Protection.IsMasked: false, Rules.CellMinScope: ThresholdScope.Site }
        && scores?.Counts is { } counts && !ReferenceEquals(ScoreDisclosure.Limit(counts, part.Rules.RowsMin), counts)
            ? null : scores;

    /// <summary>Says that the site has scores for the masked sum, and whether they show a reversed label.</summary>
    public static JudgedModel Announce(SiteRun part, SiteScores scores)
    {
        ScoreCounts? counts = scores.Counts;
        ModelMetrics? own = counts is { Classes: 2 } ? ModelMetrics.Of(counts) : null;
        bool isUnmasked = part.Description is { Protection.IsMasked: false };
        return new JudgedModel(counts?.Classes ?? 0, counts?.Outputs ?? 0)
        {
            CellMin = part.TotalRowsMin,
            HasMetrics = scores.Metrics is not null,
            HasEnoughRows = isUnmasked ? counts?.Examples >= part.Rules.RowsMin : null,
            HasFourthPowers = counts?.FourthPowers is not null,
            IsReversed = StudyPolicy.PermissionsOf(part.Rules).HasFlag(SitePermissions.FiguresBySite)
                && own?.RarestClassExamples >= part.Rules.RowsMin
                && LabelCheck.IsReversed(LabelCheck.MeasureSkill(own), part.Description?.Sites?.Count ?? 0),
        };
    }

    /// <summary>Prepares the site's contribution to the masked sum.</summary>
    public static AddingTrainer Contribute(SiteRun part, SiteScores scores, bool hasPowers)
    {
        // In an unmasked run, the other sites' accuracies are known, so a site's step would not be anonymous.
        bool tellsStep = part.Rules.Metrics.Allows(SiteMetrics.TestAccuracy) && scores.Counts?.Examples >= part.Rules.RowsMin
            && part.Description is not { Protection.IsMasked: false };
        return ScoresRun.PartOf(scores, tellsStep, hasPowers);
    }
}
