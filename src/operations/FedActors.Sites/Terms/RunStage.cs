namespace FedActors.Sites.Terms;

/// <summary>The action that a seed node requests from a node that holds a table.</summary>
internal enum RunStage
{
    /// <summary>Describe the table's columns.</summary>
    Describe,

    /// <summary>Wait until the other sites have described their tables.</summary>
    Wait,

    /// <summary>Contribute to the column statistics.</summary>
    Sum,

    /// <summary>Train using the run's schema, or match columns by position if the run has no schema.</summary>
    Train,

    /// <summary>Do nothing: the run has ended and no other run is active.</summary>
    Ended,

    /// <summary>Evaluate the model of a finished run and report completion.</summary>
    Judge,

    /// <summary>Contribute to the sum of the final model's test scores.</summary>
    AddScores,

    /// <summary>Answer the queries of a run of analyses, if the site is in <see cref="RunBrief.Sites"/>.</summary>
    Compute,

    /// <summary>Train as for <see cref="Train"/>, excluding the fold that the sub-run's name identifies.</summary>
    TrainFold,

    /// <summary>Answer the queries that score the held-out rows of all folds.</summary>
    ScoreFolds,
}
