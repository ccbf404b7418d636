namespace FedActors.Reports.Sweeps;

/// <summary>The score of one class or site.</summary>
internal sealed record NamedScore(string Name, double Score);

/// <summary>How good a run's exported model is, overall and where it is weakest.</summary>
/// <param name="WorstClass">The class with the lowest recall; null if there are no classes.</param>
internal sealed record ExportedScores(double Score, NamedScore? WorstClass, NamedScore? WorstSite)
{
    /// <summary>Whether the sites have scored their training rows, for lack of test rows.</summary>
    public bool AreSitesOnTrainingRows { get; init; }

    /// <summary>Returns null if the model has no score.</summary>
    public static ExportedScores? Read(RunSummary summary, ModelMeasure by)
    {
        bool isAccuracy = by == ModelMeasure.Accuracy;
        if ((isAccuracy ? summary.Accuracy : summary.Loss) is not { } score)
        {
            return null;
        }

        NamedScore? worstClass = summary.Metrics?.Classes?.Where(each => each.Recall is not null)
            .Select(each => new NamedScore(each.Name ?? $"{each.Class}", each.Recall!.Value)).MinBy(each => each.Score);
        CentresSummary? sites = summary.Centres;
        Spread? spread = isAccuracy ? sites?.Accuracy ?? sites?.PersonalAccuracy : sites?.Loss ?? sites?.PersonalLoss;
        NamedScore? worstSite = spread is { WorstCentre: var site }
            ? new NamedScore(sites!.Rows.ElementAtOrDefault(site)?.Name ?? $"site {site}", spread.Worst)
            : null;
        return new(score, worstClass, worstSite) { AreSitesOnTrainingRows = sites?.MeasuredOn == "train" };
    }
}
