namespace FedActors.Analyses.Fitters.Additive;

/// <summary>
/// The quadratic penalty of a linear model at strength 1. Weights are drawn towards zero, and a spline towards a straight line
/// over its knots. That line is linear in the column's ranks, so a skewed column costs no more than any other.
/// </summary>
internal sealed class Penalty
{
    // The factors of a spline's squared slope and curvature, as a function on the range from 0 to 1.
    private const double Slope = 0.1, Curvature = 0.01;

    // Only keeps the system positive definite.
    private const double Slight = 0.01;

    // The diagonal and the two bands below it. Element i of band b is the matrix's element (i, i - b).
    private readonly double[][] _bands;

    public Penalty(AdditiveBasis basis)
    {
        _bands = [[.. Enumerable.Repeat(1.0, basis.Width)], new double[basis.Width], new double[basis.Width]];
        _bands[0][0] = 0;
        foreach ((int start, int length) in basis.Splines)
        {
            _bands[0].AsSpan(start, length).Fill(Slight);
            AddDifferences(start, length, [-1, 1], Slope * (length - 1));
            AddDifferences(start, length, [1, -2, 1], Curvature * Math.Pow(length - 1, 3));
        }
    }

    public static int Bands => 3;

    /// <summary>Returns the element in a row, some places left of the diagonal.</summary>
    public double At(int row, int band) => _bands[band][row];

    /// <summary>Returns the penalty's gradient. The weights of several outputs follow each other.</summary>
    public double[] Multiply(float[] weights, double strength)
    {
        int width = _bands[0].Length;
        var product = new double[weights.Length];
        for (int at = 0; at < weights.Length; at++)
        {
            int term = at % width;
            product[at] += strength * _bands[0][term] * weights[at];
            for (int band = 1; band < Bands && band <= term; band++)
            {
                double element = strength * _bands[band][term];
                product[at] += element * weights[at - band];
                product[at - band] += element * weights[at];
            }
        }

        return product;
    }

    private void AddDifferences(int start, int length, ReadOnlySpan<int> pattern, double factor)
    {
        for (int first = start; first + pattern.Length <= start + length; first++)
        {
            for (int row = 0; row < pattern.Length; row++)
            {
                for (int column = 0; column <= row; column++)
                {
                    _bands[row - column][first + row] += factor * pattern[row] * pattern[column];
                }
            }
        }
    }
}
