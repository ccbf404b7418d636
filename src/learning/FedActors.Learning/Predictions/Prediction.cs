namespace FedActors.Learning.Predictions;

/// <summary>A model's prediction for one row of a table.</summary>
/// <param name="Line">The row's one-based line number in the file.</param>
/// <param name="Kept">The cells to output with the prediction.</param>
internal sealed record Prediction(long Line, IReadOnlyList<string> Kept)
{
    /// <summary>
    /// The probability of each class, or the predicted values in the label's units; empty if the row cannot be scored.
    /// </summary>
    public IReadOnlyList<double> Scores { get; init; } = [];

    /// <summary>
    /// The most probable class, with ties going to the first; -1 for regression or if the row cannot be scored.
    /// </summary>
    public int Class { get; init; } = -1;

    /// <summary>The true class; -1 for regression or if it is unknown.</summary>
    public int Truth { get; init; } = -1;

    /// <summary>Why the row cannot be scored; null if it was scored.</summary>
    public string? Problem { get; init; }

    /// <summary>Why a scored row's prediction is less reliable than usual. Users see it as the row's problem.</summary>
    public string? Caveat { get; init; }

    /// <inheritdoc cref="RowGaps.DescribeUnknown"/>
    public string? Warning { get; init; }

    public Explanation? Explanation { get; init; }
}
