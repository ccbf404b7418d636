using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.PrivateMethods;

/// <summary>Arithmetic on the declared bounds and levels of columns.</summary>
internal static class BoundedColumns
{
    public static double Middle(this StudyColumn column) => (column.Bounds![0] + column.Bounds[1]) / 2;

    public static double Radius(this StudyColumn column) => (column.Bounds![1] - column.Bounds[0]) / 2;

    public static double Clamp(this StudyColumn column, double value) =>
        column.Bounds is [var lower, var upper] ? Math.Clamp(value, lower, upper) : value;

    public static bool IsNonNegative(this StudyColumn column) => column.Bounds is [>= 0, _];

    /// <summary>Maps the bounds to -1 and 1, and clamps.</summary>
    public static double Scale(this StudyColumn column, double value) =>
        Math.Clamp((value - column.Middle()) / column.Radius(), -1, 1);

    public static int PlaceOf(this Study study, StudyColumn column) => study.Columns.ToList().IndexOf(column);

    /// <exception cref="AnalysisException">The variable is a function of a column.</exception>
    public static int PlaceOf(this Study study, Variable variable) =>
        variable is { Core.Kind: NodeKind.Column, Pooled: null } ? study.PlaceOf(variable.Inputs[0])
        : throw new AnalysisException(
            $"{variable.Name} has no declared bounds. Use the column itself, or ask the sites to derive it.");

    /// <summary>Returns 1 or 0 for each level of a binary outcome.</summary>
    public static double[] Events(this Response response)
    {
        StudyColumn column = response.Variable.Column;
        double[] levels = [.. column.Levels!.Select((_, level) => (double)level)];
        return response.Values(new SiteData(levels.Length, new Dictionary<string, double[]> { [column.Name] = levels }));
    }
}
