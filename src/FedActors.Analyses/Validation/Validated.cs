namespace FedActors.Analyses.Validation;

/// <summary>Adds the run's <c>validation</c> to an analysis.</summary>
internal static class Validated
{
    /// <summary>The method's computation, with the folds fitted beside it if the method predicts.</summary>
    /// <exception cref="AnalysisException">The settings or the plan do not fit the study.</exception>
    public static Computation Wrap(IAnalysisMethod method, AnalysisSpec spec, Study study, ValidationPlan? plan)
    {
        if (plan is null || method is not IPredictiveMethod predictive)
        {
            return method.Create(new AnalysisSettings(spec.Settings), study);
        }

        var model = new ValidatedModel(predictive, spec, study);
        Computation[] parts = [model.Fit(), .. FoldScheme.All(plan, study, model.Needs)
            .Select(scheme => Computation.Of(new CrossValidation(model, scheme), ValidationJson.Default))];
        return Computation.Of(new Lockstep(parts, Combine), ValidationJson.Default);
    }

    private static AnalysisResult Combine(AnalysisResult[] results)
    {
        ValidationResult[] validation = [.. results.SelectMany(result => result.Validation ?? [])];
        string[] warnings = [.. results.SelectMany(result => result.Warnings ?? [])];
        return results[0] with
        {
            Validation = validation.Length == 0 ? null : validation, Warnings = warnings.Length == 0 ? null : warnings,
        };
    }
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(CrossValidationState))]
[JsonSerializable(typeof(CrossValidationQuery))]
[JsonSerializable(typeof(FoldFitState))]
[JsonSerializable(typeof(FoldFitQuery))]
internal sealed partial class ValidationJson : JsonSerializerContext;
