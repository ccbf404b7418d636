using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.StatisticalMethods.Formulas;

/// <summary>Builds the rows of a coefficient table.</summary>
internal static class TermEstimates
{
    /// <summary>Returns an estimate with its Wald confidence interval and Wald test.</summary>
    /// <param name="degreesOfFreedom">The degrees of freedom for Student's t, or null for the normal distribution.</param>
    /// <param name="widening">The factor on the error in the interval and the test.</param>
    public static TermEstimate Wald(
        DesignColumn column, double estimate, double error, bool hasRatio, double? degreesOfFreedom = null, double widening = 1)
    {
        double margin = widening * error * (degreesOfFreedom is { } df ? Distributions.Student95(df) : Distributions.Normal95);
        double? statistic = Finite(estimate / (widening * error));
        return new TermEstimate(column.Name, estimate, Finite(error))
        {
            Label = column.Label,
            Lower = Finite(estimate - margin),
            Upper = Finite(estimate + margin),
            Statistic = statistic,
            PValue = statistic is not { } value ? null
                : degreesOfFreedom is null ? Distributions.NormalTwoSided(value)
                : Distributions.StudentTwoSided(value, degreesOfFreedom.Value),
            Ratio = hasRatio && Finite(Math.Exp(estimate)) is { } ratio
                ? new Interval(ratio, Finite(Math.Exp(estimate - margin)), Finite(Math.Exp(estimate + margin))) : null,
        };
    }

    /// <summary>Returns the coefficient table row for a column that is collinear with earlier columns.</summary>
    public static TermEstimate Collinear(DesignColumn column) =>
        new(column.Name, null, null) { Label = column.Label, Note = "collinear" };

    /// <summary>
    /// Returns the coefficient table row for a coefficient that has no finite estimate. The row shows the value from the last
    /// iteration.
    /// </summary>
    public static TermEstimate Separated(DesignColumn column, double estimate) =>
        new(column.Name, estimate, null) { Label = column.Label, Note = "separation" };

    private static double? Finite(double value) => double.IsFinite(value) ? value : null;
}
