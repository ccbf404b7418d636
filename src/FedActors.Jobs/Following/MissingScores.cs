using FedActors.Core.Findings;

namespace FedActors.Jobs;

/// <summary>Says why a result lacks a score. It reads the summary that every kind of model has.</summary>
internal static class MissingScores
{
    private const string Applicability =
        "The AUC applies to two classes, the average precision to a rare one of two, and the RMSE to a numeric label.";

    public static string Explain(ModelSummary? summary, bool hasAnalyses) => summary switch
    {
        null when hasAnalyses => "An analysis holds out no test rows. Its estimates are in RunResult.Analyses.",
        null => "The sites have not scored the model on test rows of their own.",
        { Scores: [] } => $"There is no pooled test score: {summary.Unavailable}.",
        _ => string.Join(' ', [.. summary.Notes, Applicability]),
    };

    /// <summary>Warns if the sites' data or policies have removed scores, or sites from the scores.</summary>
    /// <param name="hasScores">Whether the result has any score, including those of the user's own code.</param>
    public static IEnumerable<RunFinding> Find(ModelSummary? summary, bool hasScores)
    {
        if (summary is null || (hasScores && IsComplete(summary)))
        {
            return [];
        }

        string reason = summary.Scores is [] ? Explain(summary, hasAnalyses: false) : string.Join(' ', summary.Notes);
        return [new RunFinding("scores-incomplete", reason)];
    }

    private static bool IsComplete(ModelSummary summary)
    {
        bool omitsSites = summary.Sites < summary.SitesInRun;

        // A constant's scores follow from the counts by class, so they are missing whenever those counts are.
        bool lacksCounts = summary.Sites is not null && summary.Find(SummaryMetric.Accuracy) is { Constant: null };
        bool hasSmallClass = summary.Find(SummaryMetric.LogLoss) is { Constant: null or 0 };
        return !(omitsSites || lacksCounts || hasSmallClass);
    }
}
