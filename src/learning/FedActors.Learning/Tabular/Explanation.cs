namespace FedActors.Learning.Tabular;

/// <summary>The explanation of one prediction. <see cref="ExplanationNames"/> names its parts.</summary>
/// <param name="Contributions">For each margin, or for the predicted number, the part of each column, followed by the bias.</param>
/// <param name="Reasons">For each outcome, the columns that contribute most to it, in descending order.</param>
internal sealed record Explanation(IReadOnlyList<double[]> Contributions, IReadOnlyList<Reason[]> Reasons);

/// <param name="Value">The row's value in the column, or null if it is missing.</param>
/// <param name="Contribution">The SHAP value, signed so that it is positive in the direction of the outcome.</param>
internal sealed record Reason(string Column, string? Value, double Contribution);

/// <param name="Classes">The class of each margin (raw model output); empty for regression, which has one margin.</param>
/// <param name="Outcomes">
/// The outcomes that are explained: all classes or, for regression, a higher and a lower predicted value.
/// </param>
internal sealed record ExplanationNames(IReadOnlyList<string> Columns, IReadOnlyList<string> Classes, IReadOnlyList<string> Outcomes);
