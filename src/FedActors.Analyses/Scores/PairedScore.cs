namespace FedActors.Analyses.Scores;

/// <summary>One score of two models on the same rows.</summary>
/// <param name="Difference">The first minus the second, with its 95 % interval.</param>
/// <param name="Sign">1 if the first model is clearly better, -1 if the second is, and otherwise 0.</param>
internal sealed record PairedScore(string Key, string Label, double First, double Second, Interval Difference, int Sign)
{
    /// <summary>Whether the first model has the better score, however small its lead is.</summary>
    public bool IsFirstAhead { get; init; }

    public string[] ListCells() =>
        [Label, ScoreIntervals.Text(First), ScoreIntervals.Text(Second), ScoreIntervals.Text(Difference)];
}
