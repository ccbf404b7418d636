namespace FedActors.Learning.Predictions;

/// <summary>The explanation of one prediction. <see cref="ExplanationNames"/> names its parts.</summary>
/// <param name="Contributions">For each margin, the SHAP value of each column and then the bias.</param>
/// <param name="Reasons">For each outcome, the columns that contribute most to it, in descending order.</param>
internal sealed record Explanation(IReadOnlyList<double[]> Contributions, IReadOnlyList<Reason[]> Reasons);

/// <param name="Value">The row's value in the column, or null if it is missing.</param>
/// <param name="Contribution">The SHAP value in the direction of the outcome, which is positive.</param>
internal sealed record Reason(string Column, string? Value, double Contribution);

/// <param name="Classes">The class of each margin; empty for regression, which has one margin.</param>
/// <param name="Outcomes">All classes, or the two directions of a predicted number.</param>
internal sealed record ExplanationNames(IReadOnlyList<string> Columns, IReadOnlyList<string> Classes, IReadOnlyList<string> Outcomes);
