namespace FedActors.Analyses.Methods;

/// <summary>A method whose result is a predictive model, which can be validated on held-out rows.</summary>
internal interface IPredictiveMethod : IAnalysisMethod
{
    /// <summary>Returns the kind of value that the model predicts with these settings.</summary>
    PredictionKind KindOfPrediction(AnalysisSettings settings);

    /// <summary>
    /// Creates the computation for one validation fold. The fitted model is used only to predict held-out rows at the sites.
    /// </summary>
    Computation CreateForFold(AnalysisSettings settings, Study study) => Create(settings, study);

    /// <summary>Applies a fitted model to a site's rows.</summary>
    /// <param name="model">The <see cref="AnalysisResult.Model"/> of a fit with the same settings and study.</param>
    Predicted Predict(AnalysisSettings settings, Study study, JsonElement model, ISiteData data);
}

internal enum PredictionKind
{
    /// <summary>The probability that a binary outcome is 1.</summary>
    Probability,

    /// <summary>The expected value of a numeric or count outcome.</summary>
    Mean,

    /// <summary>A log hazard ratio. The observed outcome is the event indicator, 1 or 0.</summary>
    Risk,

    /// <summary>One probability for each level of the outcome, row by row. The observed outcome is a level index.</summary>
    /// <remarks>
    /// For an outcome with two levels, a method returns predictions in the same form as <see cref="Probability"/>.
    /// </remarks>
    Classes,
}

/// <summary>A prediction and the observed outcome for each row.</summary>
/// <param name="Times">The follow-up times for <see cref="PredictionKind.Risk"/>; otherwise null.</param>
internal sealed record Predicted(double[] Values, double[] Outcomes, double[]? Times = null);
