using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.StatisticalMethods.Glm;

/// <summary>
/// The basis in which the sites compute cross products. Cross products square the condition number, so a column that is nearly
/// collinear with earlier columns, such as the square of a year, is replaced by its residual. This gives the accuracy of a QR
/// decomposition.
/// </summary>
/// <param name="Additions">The multiples of earlier design columns that are added to each column. Usually empty.</param>
internal sealed record Basis(double[][] Additions)
{
    private int Size => Additions.Length;

    public static Basis Identity(int size) => new([.. Enumerable.Repeat<double[]>([], size)]);

    /// <summary>Transforms a block of design columns into this basis.</summary>
    public void Apply(RowBlock block)
    {
        for (int column = Size - 1; column > 0; column--)
        {
            for (int earlier = 0; earlier < Additions[column].Length; earlier++)
            {
                block.AddColumn(earlier, Additions[column][earlier], block[column]);
            }
        }
    }

    /// <summary>Converts coefficients in this basis to the equivalent coefficients of the design columns.</summary>
    public double[] ToDesign(double[] coefficients)
    {
        double[] result = [.. coefficients];
        for (int column = 0; column < Size; column++)
        {
            for (int earlier = 0; earlier < Additions[column].Length; earlier++)
            {
                result[earlier] += Additions[column][earlier] * coefficients[column];
            }
        }

        return result;
    }

    /// <summary>
    /// Returns the packed matrix of the quadratic form that sums the squared design coefficients from the given column onwards.
    /// </summary>
    public double[] Squares(int first)
    {
        var packed = new double[SymmetricSystem.PackedLength(Size)];
        for (int row = 0; row < Size; row++)
        {
            for (int column = 0; column <= row; column++)
            {
                for (int shared = Math.Max(first, Additions[column].Length > 0 ? 0 : column); shared <= column; shared++)
                {
                    packed[SymmetricSystem.At(row, column)] += At(row, shared) * At(column, shared);
                }
            }
        }

        return packed;
    }

    /// <summary>Returns this basis without any multiples of dropped columns, whose design coefficients must stay 0.</summary>
    public Basis Without(bool[] dropped) => Additions.Where((_, column) => !dropped[column])
        .Any(row => row.Where((_, earlier) => dropped[earlier]).Any(factor => factor != 0))
        ? new([.. Additions.Select(row => row.Select((factor, earlier) => dropped[earlier] ? 0 : factor).ToArray())]) : this;

    /// <summary>
    /// Replaces each nearly collinear column that the solver omitted with its residual from a regression on the earlier
    /// columns. Dropped columns are not replaced.
    /// </summary>
    /// <param name="coefficients">The coefficients, which are converted in place. May be empty.</param>
    /// <param name="other">A packed matrix that is converted in place; may be empty.</param>
    public Basis Improve(
        double[] information, SymmetricSystem system, bool[] dropped, Span<double> coefficients, Span<double> other)
    {
        double[][] additions = [.. Additions];
        bool[] unused = [.. system.IsDropped];
        foreach (int column in Enumerable.Range(0, Size).Where(column => unused[column] && !dropped[column]))
        {
            int start = SymmetricSystem.At(column, 0);
            double[] slopes = new SymmetricSystem(information.AsSpan(0, start), column, 0, unused)
                .Solve(information.AsSpan(start, column));
            additions[column] = [.. Enumerable.Range(0, column).Select(earlier => At(column, earlier))];
            for (int earlier = 0; earlier < column; earlier++)
            {
                for (int design = 0; design <= earlier; design++)
                {
                    additions[column][design] -= slopes[earlier] * At(earlier, design);
                }

                if (!coefficients.IsEmpty)
                {
                    coefficients[earlier] += slopes[earlier] * coefficients[column];
                    Subtract(other, column, earlier, slopes[earlier]);
                }
            }
        }

        return new Basis(additions);
    }

    private double At(int column, int design) =>
        design == column ? 1 : design < Additions[column].Length ? Additions[column][design] : 0;

    // Updates the cross products to reflect subtracting a multiple of an earlier column from the given column.
    private void Subtract(Span<double> packed, int column, int earlier, double slope)
    {
        double before = packed[SymmetricSystem.At(column, earlier)];
        for (int each = 0; each < Size; each++)
        {
            packed[SymmetricSystem.At(column, each)] -= each == column ? 0 : slope * packed[SymmetricSystem.At(earlier, each)];
        }

        packed[SymmetricSystem.At(column, column)] -= slope * (before + packed[SymmetricSystem.At(column, earlier)]);
    }
}
