namespace FedActors.Learning.Predictions;

/// <summary>Has a model answer one thing after another, and counts.</summary>
internal interface IPredictor
{
    /// <summary>How many have been read.</summary>
    long Rows { get; }

    long Unscored { get; }

    /// <summary>Whether the scores have the precision of float64. Otherwise only the digits of float32 are written.</summary>
    bool IsFloat64 => false;

    /// <summary>The names of the scores that follow a predicted value.</summary>
    IReadOnlyList<string> FurtherScores => [];

    /// <summary>What makes the answers doubtful and is known before the first, as sentences.</summary>
    IReadOnlyList<string> Warnings => [];

    /// <summary>What people should know of what was read so far, as sentences.</summary>
    IReadOnlyList<string> Notes { get; }

    /// <summary>How good the answers are; null where nobody says what is true.</summary>
    ModelMetrics? Metrics { get; }

    /// <summary>Reads and scores all; once.</summary>
    IEnumerable<Prediction> Run();
}
