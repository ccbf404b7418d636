namespace FedActors.Core.Payloads;

internal static class ModelMeasures
{
    /// <summary>The measures' names in settings, messages and records, in enum order.</summary>
    public static IReadOnlyList<string> Names { get; } = ["loss", "accuracy", "auc", "precision", "recall", "f1", "mean-absolute-error", "r2"];

    public static bool IsMoreBetter(this ModelMeasure measure) => measure is not (ModelMeasure.Loss or ModelMeasure.MeanAbsoluteError);

    /// <summary>
    /// Returns true for a classification measure, false for a regression measure, and null for a measure that applies to both.
    /// </summary>
    public static bool? IsOfClasses(this ModelMeasure measure) => measure switch
    {
        ModelMeasure.Loss or ModelMeasure.Named => null,
        ModelMeasure.MeanAbsoluteError or ModelMeasure.R2 => false,
        _ => true,
    };

    /// <summary>
    /// Returns the built-in measure with the given name, or <see cref="ModelMeasure.Named"/> for any other name.
    /// </summary>
    public static ModelMeasure Parse(string name) => Names.ToList().IndexOf(name) is >= 0 and var index ? (ModelMeasure)index : ModelMeasure.Named;

    public static string Name(this ModelMeasure measure) => measure == ModelMeasure.Named ? "named" : Names[(int)measure];
}
