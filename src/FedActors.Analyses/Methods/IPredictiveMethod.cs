namespace FedActors.Analyses.Methods;

/// <summary>A method whose result is a model, so that it can be validated on rows that it was not fitted to.</summary>
internal interface IPredictiveMethod : IAnalysisMethod
{
    /// <summary>Returns the kind of value that the model predicts with these settings.</summary>
    PredictionKind KindOfPrediction(AnalysisSettings settings);

    /// <summary>Creates a fit whose model only predicts held-out rows at the sites.</summary>
    Computation CreateForFold(AnalysisSettings settings, Study study) => Create(settings, study);

    /// <summary>Applies a fitted model to a site's rows.</summary>
    /// <param name="model">The <see cref="AnalysisResult.Model"/> of a fit with the same settings and study.</param>
    Predicted Predict(AnalysisSettings settings, Study study, JsonElement model, ISiteData data);
}

internal enum PredictionKind
{
    /// <summary>The probability of an outcome of 1 rather than 0.</summary>
    Probability,

    /// <summary>The mean of a number or a count.</summary>
    Mean,

    /// <summary>A log hazard ratio; the outcome is the event, 1 or 0.</summary>
    Risk,

    /// <summary>A probability for each level of the outcome, row by row; the outcome is the position of its level.</summary>
    /// <remarks>A method predicts two levels like <see cref="Probability"/>.</remarks>
    Classes,
}

/// <summary>A prediction and the observed outcome for each row.</summary>
/// <param name="Times">The follow-up times for <see cref="PredictionKind.Risk"/>; otherwise null.</param>
internal sealed record Predicted(double[] Values, double[] Outcomes, double[]? Times = null);
