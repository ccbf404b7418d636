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

    /// <summary>The most probable class. It is null if the model predicts a number, or if there is a problem.</summary>
    public string? Class { get; init; }

    /// <summary>The probability of <see cref="Class"/>.</summary>
    public double? Probability { get; init; }

    /// <summary>The predicted number, in the label's units. It is null for a class, or if there is a problem.</summary>
    public double? Value { get; init; }

    /// <summary>
    /// The probability of each of <see cref="FederatedModel.Classes"/>, or all numbers that the model returns. A Cox model
    /// returns the log hazard ratio and the hazard ratio.
    /// </summary>
    public IReadOnlyList<double> Scores { get => field ?? []; init; }

    /// <summary>Why the row could not be scored, such as a missing value without a replacement; null if it was scored.</summary>
    public string? Problem { get; init; }

    /// <summary>Names the values that were not used, such as an unknown category; null if all were.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Warning { get; init; }

    /// <summary>Returns the class with its probability, the number, or the problem.</summary>
    public override string ToString() => Problem ?? (Class is null ? $"{Value:G6}" : $"{Class} ({Probability:0.000})");
}
