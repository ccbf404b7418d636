namespace FedActors.Data.Expressions;

internal enum SeriesType { Number, Date, Logical, Category }

/// <summary>An expression's value in each row.</summary>
/// <param name="Values">
/// Numbers, days since 1970, 0 and 1, or level indices. NaN is a missing value. Infinity is an undefined one, such as log(0).
/// </param>
/// <param name="Levels">The levels of a category or a condition; otherwise null.</param>
internal sealed record Series(SeriesType Type, double[] Values, IReadOnlyList<string>? Levels = null)
{
    /// <summary>Whether this is a column without any value, which could have any type.</summary>
    public bool IsUntyped { get; init; }

    public static Series Logical(double[] values) => new(SeriesType.Logical, values, ["FALSE", "TRUE"]);

    /// <summary>Applies a function to the rows in which both arguments are present and defined.</summary>
    public static double[] Combine(double[] left, double[] right, Func<double, double, double> function)
    {
        var result = new double[left.Length];
        for (int row = 0; row < result.Length; row++)
        {
            (double x, double y) = (left[row], right[row]);
            result[row] = double.IsNaN(x) || double.IsNaN(y) ? double.NaN
                : double.IsFinite(x) && double.IsFinite(y) && function(x, y) is var value && double.IsFinite(value) ? value
                : double.PositiveInfinity;
        }

        return result;
    }

    public double[] Map(Func<double, double> function) => Combine(Values, Values, (value, _) => function(value));
}
