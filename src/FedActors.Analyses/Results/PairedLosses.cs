using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.Results;

/// <summary>
/// Sums over the rows that a new and an earlier model have both predicted. The sums of several sites add up. For one person, d
/// is the new model's loss minus the earlier one's, summed over the person's n rows.
/// </summary>
/// <param name="New">The sum of the new model's losses.</param>
/// <param name="Squares">The sum of d² over the people.</param>
/// <param name="Products">The sum of d × n.</param>
/// <param name="SquaredSizes">The sum of n².</param>
internal sealed record PairedLosses(
    long Rows, long People, double New, double Earlier, double Squares, double Products, double SquaredSizes)
{
    /// <param name="ofNew">The new model's loss for each row.</param>
    public static PairedLosses Sum(double[] ofNew, double[] ofEarlier, People people)
    {
        double[] differences = new double[people.All], sizes = new double[people.All];
        for (int row = 0; row < ofNew.Length; row++)
        {
            differences[people[row]] += ofNew[row] - ofEarlier[row];
            sizes[people[row]]++;
        }

        return new(
            ofNew.Length, people.All, ofNew.Sum(), ofEarlier.Sum(), differences.Sum(each => each * each),
            differences.Zip(sizes, (difference, size) => difference * size).Sum(), sizes.Sum(each => each * each));
    }

    /// <summary>Returns the new model's mean loss minus the earlier one's. It needs two people or more.</summary>
    public Interval EstimateDifference()
    {
        double mean = (New - Earlier) / Rows;
        double spread = Math.Max(0, Squares - (2 * mean * Products) + (mean * mean * SquaredSizes));
        double margin = Distributions.Student95(People - 1) * Math.Sqrt(spread * People / (People - 1)) / Rows;
        return new(mean, mean - margin, mean + margin);
    }
}
