namespace FedActors.Analyses.Numerics;

/// <summary>The basis of R's <c>splines::ns</c>: cubic between the knots, and linear beyond the two boundary knots.</summary>
internal sealed class NaturalSpline
{
    private const int Order = 4;

    private readonly double[] _knots, _sequence;

    /// <param name="knots">All knots in strictly ascending order, including the boundary knots.</param>
    public NaturalSpline(double[] knots)
    {
        (_knots, _sequence) = (knots, [knots[0], knots[0], knots[0], .. knots, knots[^1], knots[^1], knots[^1]]);

        // As R does, project onto the splines without curvature at the boundaries with two Householder reflections. Any other
        // projection would give the same curve with other coefficients.
        double[] first = Reflector(Derivatives(0, 2), 0);
        double[] second = Reflector(Reflect(first, 0, Derivatives(knots.Length - 1, 2)), 1);
        double[] Coefficients(int knot, int power) => [.. Reflect(second, 1, Reflect(first, 0, Derivatives(knot, power)))
            .Skip(2).Select(value => value / (power == 3 ? 6 : Math.Max(1, power)))];
        Pieces = [.. knots.Select((_, knot) => Enumerable.Range(0, Order).Select(power => Coefficients(knot, power)).ToArray())];
    }

    /// <summary>The Taylor coefficients at each knot, by knot, power and column.</summary>
    public double[][][] Pieces { get; }

    /// <summary>Returns the columns of the basis, of which there is one fewer than there are knots.</summary>
    public double[][] Basis(ReadOnlySpan<double> values)
    {
        int rows = values.Length;
        double[][] columns = [.. _knots.Skip(1).Select(_ => new double[rows])];
        for (int row = 0; row < rows; row++)
        {
            int found = Array.BinarySearch(_knots, values[row]), knot = Math.Max(0, found < 0 ? ~found - 1 : found);
            double step = values[row] - _knots[knot], curved = step < 0 || knot == _knots.Length - 1 ? 0 : step * step;
            double[][] piece = Pieces[knot];
            for (int at = 0; at < columns.Length; at++)
            {
                columns[at][row] = piece[0][at] + (step * piece[1][at]) + (curved * (piece[2][at] + (step * piece[3][at])));
            }
        }

        return columns;
    }

    private static double[] Reflector(double[] column, int pivot)
    {
        double norm = Math.Sqrt(column.Skip(pivot).Sum(value => value * value)) * (column[pivot] < 0 ? -1 : 1);
        return [.. column.Select((value, at) => at < pivot ? 0 : (value / norm) + (at == pivot ? 1 : 0))];
    }

    private static double[] Reflect(double[] reflector, int pivot, double[] vector) =>
        PackedMatrix.Add(vector, -PackedMatrix.Dot(reflector, vector) / reflector[pivot], reflector);

    /// <summary>
    /// Returns a derivative of each B-spline but the first, which the intercept replaces, by de Boor's recursion.
    /// </summary>
    private double[] Derivatives(int knot, int derivative)
    {
        (double x, int interval) = (_knots[knot], Order - 1 + Math.Min(knot, _knots.Length - 2));
        return [.. Enumerable.Range(1, _knots.Length + 1).Select(spline => Of(spline, Order, derivative))];

        double Of(int spline, int order, int rest)
        {
            double Lower(int at) => _sequence[at + order - 1] - _sequence[at] is > 0 and var width
                ? Of(at, order - 1, Math.Max(0, rest - 1)) / width : 0;
            return order == 1 ? (spline == interval ? 1 : 0)
                : rest > 0 ? (order - 1) * (Lower(spline) - Lower(spline + 1))
                : ((x - _sequence[spline]) * Lower(spline)) + ((_sequence[spline + order] - x) * Lower(spline + 1));
        }
    }
}
