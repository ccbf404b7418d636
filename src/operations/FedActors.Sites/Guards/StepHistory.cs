namespace FedActors.Sites.Guards;

/// <summary>What one step at an address leaves to the next ones. Steps never overlap.</summary>
internal sealed class StepHistory
{
    /// <inheritdoc cref="SessionPlan.HasServed"/>
    public bool HasServed { get; set; }

    /// <summary>The run whose leader has this site's description.</summary>
    public SiteRun? Described { get; set; }

    /// <summary>The comparison of values in the run that the site has described last.</summary>
    public ValueExchange? Exchange { get; set; }

    /// <summary>The run to which the site's policy has refused the sums of its columns.</summary>
    public SiteRun? WithoutSums { get; set; }

    /// <summary>Whether the site has contributed column statistics to the training that comes next.</summary>
    public bool HasSummed { get; set; }

    /// <summary>The run that the site has trained last, and its model's scores on the site's test rows.</summary>
    public (SiteRun? Part, SiteScores? Scores) Evaluated { get; set; }

    public (SiteRun? Part, SiteScores? Scores) FindEvaluation(RunBrief brief) =>
        Evaluated.Part?.Run == BriefedRun.NameOf(brief) ? Evaluated : default;
}
