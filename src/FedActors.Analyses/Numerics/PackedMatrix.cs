namespace FedActors.Analyses.Numerics;

/// <summary>
/// Operations on small vectors and packed symmetric matrices. Sums run in a fixed order, so that results are bit-identical on
/// every machine.
/// </summary>
internal static class PackedMatrix
{
    public static double[] Add(double[] left, double factor, double[] right) =>
        [.. left.Select((value, i) => value + (factor * right[i]))];

    public static double Dot(double[] left, double[] right)
    {
        double sum = 0;
        for (int i = 0; i < left.Length; i++)
        {
            sum += left[i] * right[i];
        }

        return sum;
    }

    public static double[] Times(double[] packed, double[] vector)
    {
        var product = new double[vector.Length];
        for (int row = 0; row < vector.Length; row++)
        {
            for (int column = 0; column < vector.Length; column++)
            {
                product[row] += packed[SymmetricSystem.At(row, column)] * vector[column];
            }
        }

        return product;
    }

    /// <summary>The quadratic form v'Mv.</summary>
    public static double Form(double[] packed, double[] vector) => Dot(vector, Times(packed, vector));
}
