using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.StudyResults;

/// <summary>The contents of the metadata entry <c>fedactors.analysis</c> in a fitted model's file.</summary>
/// <param name="Columns">The study columns that the formula reads.</param>
internal sealed record FittedNote(AnalysisSpec Analysis, IReadOnlyList<StudyColumn> Columns, AnalysisResult Result)
{
    /// <inheritdoc cref="Schema.Derived"/>
    public IReadOnlyDictionary<string, string>? Derived { get; init; }

    /// <summary>The statement of the model's differential privacy; null if it is exact.</summary>
    public string? Privacy { get; init; }
}

/// <summary>The properties of <see cref="AnalysisResult.Model"/> that are common to all methods.</summary>
internal sealed record FittedCoefficients(Coding Coding, double[] Coefficients);
