namespace FedActors.Learning.Predictions;

/// <summary>Applies a model to a sequence of rows or images, and keeps statistics.</summary>
internal interface IPredictor
{
    /// <summary>The number of rows or images read so far.</summary>
    long Rows { get; }

    long Unscored { get; }

    /// <summary>The unscored rows that need no attention: a forecast's early history and its closed times.</summary>
    long History => 0;

    /// <summary>Whether the scores have float64 precision. Otherwise they are written with float32 precision.</summary>
    bool IsFloat64 => false;

    /// <summary>The names of any additional scores that are output after the predicted value. A missing one is NaN.</summary>
    IReadOnlyList<string> FurtherScores => [];

    /// <summary>
    /// The names of the parts of each prediction's explanation, or null if the predictor does not produce explanations.
    /// </summary>
    ExplanationNames? Explains => null;

    /// <summary>Warnings about the reliability of the predictions. They are available before scoring starts.</summary>
    IReadOnlyList<string> Warnings => [];

    /// <summary>Notes for the user about the input read so far.</summary>
    IReadOnlyList<string> Notes { get; }

    /// <summary>The metrics of the predictions; null if the input has no true labels.</summary>
    ModelMetrics? Metrics { get; }

    /// <summary>Reads and scores all input. The result can be enumerated only once.</summary>
    IEnumerable<Prediction> Run();
}
