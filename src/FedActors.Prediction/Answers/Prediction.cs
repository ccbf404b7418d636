namespace FedActors;

/// <summary>A model's answer for one row or image.</summary>
/// <remarks>A client can deserialise it, and a test can write <c>new Prediction { Class = "yes" }</c>.</remarks>
public sealed class Prediction
{
    /// <summary>Creates an empty answer.</summary>
    public Prediction()
    {
    }

    internal Prediction(string problem) => Problem = problem;

    /// <param name="scores">The probability of each class, or the model's values if it has no classes.</param>
    internal Prediction(ArraySegment<double> scores, IReadOnlyList<string> classes)
    {
        Scores = scores;
        if (classes.Count == 0)
        {
            Value = scores.Count == 0 ? null : scores[0];
            return;
        }

        int best = 0;
        for (int index = 1; index < scores.Count; index++)
        {
            best = scores[index] > scores[best] ? index : best;
        }

        (Class, Probability) = (classes[best], scores[best]);
    }

    /// <summary>The most probable class. It is null if the model predicts a number, or if the row was not scored.</summary>
    public string? Class { get; init; }

    /// <summary>The probability of <see cref="Class"/>.</summary>
    public double? Probability { get; init; }

    /// <summary>The predicted number, in the label's units. It is null for a class, or if the row was not scored.</summary>
    public double? Value { get; init; }

    /// <summary>
    /// One interval for each coverage given to <see cref="FederatedModel.WithIntervals"/>, in that order. It is null without that
    /// call, and if <see cref="Problem"/> says why the row has none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<PredictionInterval>? Intervals { get; init; }

    /// <summary>
    /// The probability of each of <see cref="FederatedModel.Classes"/>, or all numbers that the model returns. A Cox model
    /// returns the log hazard ratio and the hazard ratio.
    /// </summary>
    public IReadOnlyList<double> Scores { get => field ?? []; init; }

    /// <summary>
    /// Why the row could not be scored, such as a missing value without a replacement. It is null for a scored row, unless its
    /// series is so short that it got only a simple forecast or no interval.
    /// </summary>
    public string? Problem { get; init; }

    /// <summary>Names the values that were not used, such as an unknown category; null if all were.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Warning { get; init; }

    /// <summary>Returns the class with its probability or the number with its intervals, and any problem.</summary>
    public override string ToString()
    {
        string answer = Class is null ? $"{Value:G6}" : $"{Class} ({Probability:0.000})";
        string intervals = Intervals is [_, ..] ? $" ({string.Join("; ", Intervals)})" : "";
        string separator = answer is "" || Problem is null ? "" : "; ";
        return $"{answer}{intervals}{separator}{Problem}";
    }
}
