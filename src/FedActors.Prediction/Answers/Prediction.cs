namespace FedActors;

/// <summary>A model's answer for one row or image.</summary>
public sealed class Prediction
{
    // The rows of a batch share one array.
    private readonly ArraySegment<double> _scores;
    private readonly int _class = -1;

    internal Prediction(string problem) => (_scores, Problem) = (ArraySegment<double>.Empty, problem);

    /// <param name="scores">The probability of each class, or the model's values if it has no classes.</param>
    internal Prediction(ArraySegment<double> scores, IReadOnlyList<string> classes)
    {
        _scores = scores;
        if (classes.Count == 0)
        {
            return;
        }

        _class = 0;
        for (int index = 1; index < scores.Count; index++)
        {
            _class = scores[index] > scores[_class] ? index : _class;
        }

        Class = classes[_class];
    }

    /// <summary>The most probable class. It is null if the model predicts a number, or if there is a problem.</summary>
    public string? Class { get; }

    /// <summary>The probability of <see cref="Class"/>.</summary>
    public double? Probability => _class < 0 ? null : _scores[_class];

    /// <summary>The predicted number, in the label's units. It is null for a class, or if there is a problem.</summary>
    public double? Value => _class >= 0 || _scores.Count == 0 ? null : _scores[0];

    /// <summary>
    /// The probability of each of <see cref="FederatedModel.Classes"/>, or all numbers that the model returns. A Cox model
    /// returns the log hazard ratio and the hazard ratio.
    /// </summary>
    public IReadOnlyList<double> Scores => _scores;

    /// <summary>Why the row could not be scored, such as a missing value without a replacement; null if it was scored.</summary>
    public string? Problem { get; }

    /// <summary>Names the values that were not used, such as an unknown category; null if all were.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Warning { get; init; }

    /// <summary>Returns the class with its probability, the number, or the problem.</summary>
    public override string ToString() => Problem ?? (Class is null ? $"{Value:G6}" : $"{Class} ({Probability:0.000})");
}
