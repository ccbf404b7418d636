using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.StatisticalMethods.Cox;

/// <summary>
/// The sandwich estimate of D. Y. Lin and L. J. Wei (JASA, 1989), without a small-sample factor, as in R's coxph.
/// </summary>
internal sealed record RobustErrors(double[] Errors, double Wald, long Clusters)
{
    public static RobustErrors Of(NewtonPoint best, double[] information, double[] meat, long clusters)
    {
        double[][] inverse = new SymmetricSystem(information, best.Coefficients.Length, 0, best.IsSingular).Inverse();
        double[] variance = [.. inverse.Select(row => PackedMatrix.Times(meat, row))
            .SelectMany((product, row) => inverse.Take(row + 1).Select(other => PackedMatrix.Dot(product, other)))];
        return new([.. inverse.Select((_, term) => Math.Sqrt(Math.Max(0, variance[SymmetricSystem.At(term, term)])))],
            PackedMatrix.Dot(new SymmetricSystem(variance, inverse.Length).Solve(best.Coefficients), best.Coefficients),
            clusters);
    }
}
