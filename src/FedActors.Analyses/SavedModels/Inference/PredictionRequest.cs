namespace FedActors.Analyses.SavedModels.Inference;

/// <summary>What to score with a model, and what to return beside the predictions.</summary>
/// <param name="Data">The path of a table, an image, a folder of images, or a text file.</param>
internal sealed record PredictionRequest(string Data)
{
    /// <summary>How to read the table. The model's schema adds the kinds of the columns and the missing-value markers.</summary>
    public TableOptions Table { get; init; } = new();

    /// <summary>The columns to copy into the predictions.</summary>
    public IReadOnlyList<string> KeptColumns { get; init; } = [];

    /// <summary>For a Cox model: the times at which to predict survival.</summary>
    public IReadOnlyList<double> SurvivalTimes { get; init; } = [];

    /// <summary>For a forecast: the coverages of its prediction intervals, such as 0.8.</summary>
    public IReadOnlyList<double> Coverages { get; init; } = [];

    /// <summary>For a forecast: whether to keep what its chart needs.</summary>
    public bool Draws { get; init; }

    /// <summary>Whether to divide each prediction among the columns.</summary>
    public bool Explains { get; init; }

    /// <summary>For two classes: a rule such as <c>yes=0.05</c>. Null predicts the more probable class.</summary>
    public string? CutOff { get; init; }
}
