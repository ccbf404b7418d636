namespace FedActors.Learning.Attacks;

/// <summary>Solves the small dense least-squares problems that arise in attacks on a small batch.</summary>
internal static class LeastSquares
{
    /// <summary>A small ridge term, which avoids division by zero if rows are nearly identical.</summary>
    private const double Ridge = 1e-12;

    /// <summary>Returns P = (A A')^-1 A for a matrix A of full row rank, so that P A' is the identity.</summary>
    public static double[,] PseudoInverse(double[][] a)
    {
        int rows = a.Length, columns = a[0].Length;
        var system = new double[rows, rows + columns];
        for (int i = 0; i < rows; i++)
        {
            for (int j = 0; j < rows; j++)
            {
                system[i, j] = a[i].Zip(a[j], (x, y) => x * y).Sum() + (i == j ? Ridge : 0);
            }

            for (int k = 0; k < columns; k++)
            {
                system[i, rows + k] = a[i][k];
            }
        }

        Eliminate(system, rows, rows + columns);
        var inverse = new double[rows, columns];
        for (int i = 0; i < rows; i++)
        {
            for (int k = 0; k < columns; k++)
            {
                inverse[i, k] = system[i, rows + k];
            }
        }

        return inverse;
    }

    /// <summary>Gauss-Jordan elimination. The matrix is symmetric and positive definite, so no pivoting is needed.</summary>
    private static void Eliminate(double[,] system, int rows, int width)
    {
        for (int pivot = 0; pivot < rows; pivot++)
        {
            double scale = 1 / system[pivot, pivot];
            for (int k = 0; k < width; k++)
            {
                system[pivot, k] *= scale;
            }

            for (int row = 0; row < rows; row++)
            {
                double factor = system[row, pivot];
                for (int k = 0; k < width && row != pivot; k++)
                {
                    system[row, k] -= factor * system[pivot, k];
                }
            }
        }
    }
}

/// <summary>Computes eigenvectors of small symmetric matrices with Jacobi rotations.</summary>
internal static class SymmetricEigen
{
    private const int SweepsMax = 60;

    private const double Negligible = 1e-30;

    /// <summary>Returns the unit eigenvectors of the largest eigenvalues, in descending order of eigenvalue.</summary>
    /// <param name="matrix">A symmetric n x n matrix, which is overwritten.</param>
    public static double[][] Leading(double[,] matrix, int count)
    {
        int n = matrix.GetLength(0);
        double[][] vectors = [.. Enumerable.Range(0, n).Select(i => Enumerable.Range(0, n).Select(j => i == j ? 1.0 : 0).ToArray())];
        for (int sweep = 0; sweep < SweepsMax && !IsDiagonal(matrix, n); sweep++)
        {
            for (int p = 0; p < n - 1; p++)
            {
                for (int q = p + 1; q < n; q++)
                {
                    Rotate(matrix, vectors, p, q);
                }
            }
        }

        return [.. Enumerable.Range(0, n).OrderByDescending(i => matrix[i, i]).Take(count).Select(i => vectors[i])];
    }

    private static bool IsDiagonal(double[,] matrix, int n)
    {
        double off = 0, on = 0;
        for (int i = 0; i < n; i++)
        {
            on += matrix[i, i] * matrix[i, i];
            for (int j = 0; j < i; j++)
            {
                off += matrix[i, j] * matrix[i, j];
            }
        }

        return off <= Negligible * on;
    }

    /// <summary>Rotates in the (p, q) plane so that element [p, q] becomes zero.</summary>
    private static void Rotate(double[,] matrix, double[][] vectors, int p, int q)
    {
        if (matrix[p, q] == 0)
        {
            return;
        }

        double theta = (matrix[q, q] - matrix[p, p]) / (2 * matrix[p, q]);
        double tangent = (theta >= 0 ? 1 : -1) / (Math.Abs(theta) + Math.Sqrt((theta * theta) + 1));
        double cosine = 1 / Math.Sqrt((tangent * tangent) + 1), sine = tangent * cosine;
        for (int k = 0; k < vectors.Length; k++)
        {
            (matrix[k, p], matrix[k, q]) = ((cosine * matrix[k, p]) - (sine * matrix[k, q]), (sine * matrix[k, p]) + (cosine * matrix[k, q]));
        }

        for (int k = 0; k < vectors.Length; k++)
        {
            (matrix[p, k], matrix[q, k]) = ((cosine * matrix[p, k]) - (sine * matrix[q, k]), (sine * matrix[p, k]) + (cosine * matrix[q, k]));
            (vectors[p][k], vectors[q][k]) = ((cosine * vectors[p][k]) - (sine * vectors[q][k]), (sine * vectors[p][k]) + (cosine * vectors[q][k]));
        }
    }
}
