using FedActors.Analyses.Formulas;
using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.Preparation;

/// <summary>
/// Finds out whether a linear combination of columns is concentrated in a few rows. The sums of a model with those columns
/// would then disclose these rows' outcomes, although each column alone looks harmless.
/// </summary>
internal sealed class Leverage
{
    // The largest share of a combination's sum of squares that a few rows may hold.
    private const double ShareMax = 0.99;
    private const double Tolerance = 1e-10;

    private readonly double[][] _columns;

    /// <param name="columns">The columns without the constant. A value that is not finite counts as 0.</param>
    public Leverage(int rows, IEnumerable<double[]> columns) => _columns = [[.. Enumerable.Repeat(1.0, rows)], .. columns];

    private int Rows => _columns[0].Length;

    /// <summary>Returns the packed cross products, which are additive over sites.</summary>
    public double[] Products() => ProductsOf(Enumerable.Range(0, Rows));

    /// <summary>
    /// Replaces the missing values of some rows by their least-squares predictions from the other rows, which add no leverage.
    /// </summary>
    public Leverage Imputing(HashSet<int> rows)
    {
        if (rows.Count == 0)
        {
            return this;
        }

        double[] products = ProductsOf(Enumerable.Range(0, Rows).Where(row => !rows.Contains(row)));
        double[][] filled = [.. _columns.Select(column => column.ToArray())];
        foreach (int row in rows)
        {
            bool[] isMissing = Array.ConvertAll(_columns, column => double.IsNaN(column[row]));
            var known = new SymmetricSystem(products, _columns.Length, Tolerance, dropped: isMissing);
            foreach ((int column, double predicted) in PackedMatrix.Times(products, known.Solve(RowOf(row))).Index())
            {
                filled[column][row] = isMissing[column] ? predicted : filled[column][row];
            }
        }

        return new(Rows, filled[1..]);
    }

    /// <summary>
    /// A few rows hold the share s of some combination exactly if their block of the hat matrix has an eigenvalue of s or more.
    /// One of them then has a high leverage, and the search adds the rows that are most strongly tied to that one.
    /// </summary>
    /// <param name="products">The cross products of the rows that the sums cover.</param>
    public bool SinglesOut(double[] products, int cellMin)
    {
        var system = new SymmetricSystem(products, _columns.Length, Tolerance);
        return cellMin > 1 && Enumerable.Range(0, Rows).Any(row =>
        {
            double[] own = RowOf(row), solved = system.Solve(own);
            return PackedMatrix.Dot(own, solved) * (cellMin - 1) >= ShareMax && IsConcentrated([.. Enumerable.Range(0, Rows)
                .OrderByDescending(other => Math.Abs(PackedMatrix.Dot(RowOf(other), solved))).Take(cellMin - 1).Select(RowOf)]);
        });

        bool IsConcentrated(double[][] few)
        {
            double[] rest = [.. few.Select(row => system.Solve(row)).SelectMany((solved, i) =>
                few.Take(i + 1).Select((other, j) => (i == j ? ShareMax : 0) - PackedMatrix.Dot(other, solved)))];
            return new SymmetricSystem(rest, few.Length, tolerance: 0).IsDropped.Contains(true);
        }
    }

    private double[] ProductsOf(IEnumerable<int> rows)
    {
        var products = new OuterProducts(_columns.Length);
        foreach (int row in rows)
        {
            products.Add(RowOf(row), 1);
        }

        return products.Packed();
    }

    private double[] RowOf(int row) => Array.ConvertAll(_columns, column => ModelFrame.IsUsable(column[row]) ? column[row] : 0);
}
