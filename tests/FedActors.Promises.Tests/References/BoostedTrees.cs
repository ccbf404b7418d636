namespace FedActors.Promises.Tests.References;

/// <summary>Gradient boosting: each step fits a small regression tree to the gradients of each margin.</summary>
internal sealed class BoostedTrees(double[][] table, int outputs) : ILearner
{
    private const int Depth = 3, LeafRowsMin = 10, Bins = 40;
    private const double Rate = 0.3;

    // The features are standardised, so equal bins from -2.5 to 2.5 suit all of them.
    private readonly int[][] _bins =
        [.. table.Select(row => Array.ConvertAll(row, value => Math.Clamp((int)((value + 2.5) * Bins / 5), 0, Bins - 1)))];

    private readonly double[][] _margins = Draws.Repeat(table.Length, () => new double[outputs]);

    public double[][] ComputeMargins(Range rows) => Array.ConvertAll(_margins[rows], row => row.ToArray());

    public void Step(double[][] gradients)
    {
        for (int output = 0; output < outputs; output++)
        {
            Grow([.. Enumerable.Range(0, _bins.Length)], Array.ConvertAll(gradients, row => row[output]), output, Depth);
        }
    }

    private void Grow(int[] rows, double[] gradients, int output, int depth)
    {
        int[] training = Array.FindAll(rows, row => row < gradients.Length);
        if (depth > 0 && FindSplit(training, gradients) is var (feature, bin))
        {
            Grow(Array.FindAll(rows, row => _bins[row][feature] <= bin), gradients, output, depth - 1);
            Grow(Array.FindAll(rows, row => _bins[row][feature] > bin), gradients, output, depth - 1);
            return;
        }

        double change = Rate * training.Average(row => gradients[row]);
        Array.ForEach(rows, row => _margins[row][output] -= change);
    }

    private (int Feature, int Bin)? FindSplit(int[] rows, double[] gradients)
    {
        (int, int)? best = null;
        double total = rows.Sum(row => gradients[row]), bestGain = 0;
        for (int feature = 0; feature < _bins[0].Length; feature++)
        {
            var histogram = new (double Sum, int Count)[Bins];
            foreach (int row in rows)
            {
                histogram[_bins[row][feature]].Sum += gradients[row];
                histogram[_bins[row][feature]].Count++;
            }

            (double left, int count) = (0, 0);
            for (int bin = 0; bin < Bins; bin++)
            {
                (left, count) = (left + histogram[bin].Sum, count + histogram[bin].Count);
                double gain = (left * left / count) + ((total - left) * (total - left) / (rows.Length - count));
                if (Math.Min(count, rows.Length - count) >= LeafRowsMin && gain > bestGain)
                {
                    (best, bestGain) = ((feature, bin), gain);
                }
            }
        }

        return best;
    }
}
