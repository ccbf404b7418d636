using System.Numerics.Tensors;

namespace FedActors.Simulation.Chaos;

/// <summary>All linear combinations of some sums. A sum is given as the weight of each site's part in it.</summary>
internal sealed class KnownSums
{
    private const double Tolerance = 1e-9;

    // An orthonormal basis, from the Gram-Schmidt process.
    private readonly List<double[]> _basis = [];

    public void Add(double[] weights)
    {
        double[] rest = [.. weights];
        foreach (double[] known in _basis)
        {
            TensorPrimitives.MultiplyAdd(known, -TensorPrimitives.Dot<double>(known, rest), rest, rest);
        }

        if (TensorPrimitives.Norm<double>(rest) is > Tolerance and var length)
        {
            _basis.Add([.. rest.Select(weight => weight / length)]);
        }
    }

    /// <summary>Whether some combination is this site's part alone. Its unit vector then loses nothing in projection.</summary>
    public bool Isolates(int site) => _basis.Sum(known => known[site] * known[site]) > 1 - Tolerance;
}
