namespace FedActors.Sites.Terms;

/// <summary>What a seed wants of a node that holds a table.</summary>
internal enum RunStage
{
    /// <summary>To say what its table is like.</summary>
    Describe,

    /// <summary>To wait until other sites have said so too.</summary>
    Wait,

    /// <summary>To take part in adding up columns.</summary>
    Sum,

    /// <summary>To train: by the schema that comes with this, or by the position of its columns where none does.</summary>
    Train,

    /// <summary>Nothing: the run has ended, and no other is led.</summary>
    Ended,

    /// <summary>To judge the model of a run that has ended, and to say so.</summary>
    Judge,

    /// <summary>To take part in adding up what that model answers.</summary>
    AddScores,

    /// <summary>To answer the queries of a run of analyses, if the site is one of <see cref="RunBrief.Sites"/>.</summary>
    Compute,

    /// <summary>To train as for <see cref="Train"/>, without the fold that the brief's run names.</summary>
    TrainFold,

    /// <summary>To answer the queries that score the held-out rows of all folds.</summary>
    ScoreFolds,
}
