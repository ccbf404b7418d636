namespace FedActors.Node.Sessions;

/// <summary>What a refusal by the leader means for a session.</summary>
internal enum RefusalEffect
{
    /// <summary>The link tries again.</summary>
    None,

    /// <summary>The step's run has ended.</summary>
    RunEnded,

    /// <summary>The run has ended, and a standing session cannot learn of another one.</summary>
    LastRunEnded,

    /// <summary>The leader wants the site's test scores next.</summary>
    ScoresDue,

    /// <summary>The leader has restarted, and no longer has what the site told it before this step.</summary>
    StepForgotten,

    /// <summary>The run's model is not the site's, but the next run's may be.</summary>
    OtherModel,

    /// <summary>The first run's model is not the site's, which is a mistake in its settings.</summary>
    WrongModel,

    /// <summary>The refusal concerns the node or its certificate.</summary>
    NodeRefused,
}

internal static class RefusalEffects
{
    public static RefusalEffect Classify(Refusal refusal, bool isFinal, SessionPlan plan)
    {
        bool isStanding = plan.Step is null;
        return (refusal.Reason, isFinal) switch
        {
            (Reasons.RunEnded, false) => RefusalEffect.RunEnded,
            (Reasons.ScoresFirst, false) when !isStanding || plan.EndsForScores => RefusalEffect.ScoresDue,
            (Reasons.ColumnsFirst, false) when !isStanding => RefusalEffect.StepForgotten,
            (Reasons.BadTensors, false) => RefusalEffect.OtherModel,
            (_, false) => RefusalEffect.None,
            (Reasons.RunEnded or Reasons.UnknownRun, _) => isStanding ? RefusalEffect.LastRunEnded : RefusalEffect.RunEnded,
            (Reasons.BadTensors, _) => RefusalEffect.WrongModel,
            _ => RefusalEffect.NodeRefused,
        };
    }
}
