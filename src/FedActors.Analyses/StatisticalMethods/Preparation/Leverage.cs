using FedActors.Analyses.Numerics;
using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.StatisticalMethods.Preparation;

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
    /// A few people hold the share s of some combination exactly if s times all cross products, less theirs, is not positive
    /// definite. One of them then has a high leverage, and the search adds the people who are most strongly tied to that one.
    /// </summary>
    /// <param name="products">The cross products of the rows that the sums cover.</param>
    public bool SinglesOut(double[] products, int cellMin, People people)
    {
        var system = new SymmetricSystem(products, _columns.Length, Tolerance);
        IEnumerable<int> rows = Enumerable.Range(0, Rows);
        double[] ofRows = [.. rows.Select(RowOf).Select(own => PackedMatrix.Dot(own, system.Solve(own)))];
        return ByPerson(row => ofRows[row]).Index().Any(person => person.Item * (cellMin - 1) >= ShareMax
            && IsConcentrated(system.Solve(RowOf(rows.Where(row => people[row] == person.Index).MaxBy(row => ofRows[row])))));

        double[] ByPerson(Func<int, double> ofRow)
        {
            var sums = new double[people.All];
            for (int row = 0; row < Rows; row++)
            {
                sums[people[row]] += ofRow(row);
            }

            return sums;
        }

        bool IsConcentrated(double[] solved)
        {
            HashSet<int> few = [.. ByPerson(row => Math.Pow(PackedMatrix.Dot(RowOf(row), solved), 2)).Index()
                .OrderByDescending(person => person.Item).Take(cellMin - 1).Select(person => person.Index)];
            double[] rest = PackedMatrix.Add(products, -1 / ShareMax, ProductsOf(rows.Where(row => few.Contains(people[row]))));
            return !new SymmetricSystem(rest, _columns.Length, tolerance: 0, [.. system.IsDropped]).IsDropped
                .SequenceEqual(system.IsDropped);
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
