namespace FedActors.Data.Partitions;

/// <summary>Centres of equal size that differ by a number of each example, such as age or year: the first has the lowest, the last the highest.</summary>
/// <remarks>
/// The continuous partitioner of Flower Datasets: examples are cut in the order of r z + sqrt(1 - r^2) e, with z the number in standard deviations and e
/// standard normal. Flower takes r z + (1 - r) e, whose correlation with z is not r.
/// </remarks>
/// <param name="correlation">r in [0, 1]: of the number with the order of the centres; 0 is iid, 1 leaves no overlap.</param>
internal sealed class ContinuousPartitioner(double correlation) : IPartitioner
{
    public int[][] Partition(PartitionInput input, int centres, ulong seed)
    {
        PartitionSteps.RequireEnough(input, centres, examplesMin: 1);
        double[] numbers = NumbersOf(input);
        double mean = numbers.Average(), deviation = Math.Sqrt(numbers.Average(number => (number - mean) * (number - mean)));
        if (!(deviation > 0 && double.IsFinite(deviation)))
        {
            throw PartitionSteps.Refusal($"The continuous partition divides by a number in which examples differ; the key column's standard deviation is {deviation:R}. Name another column in data.csv.key.");
        }

        SeededRandom random = PartitionSteps.Stream(seed);
        double noise = Math.Sqrt(1 - (correlation * correlation));
        double[] places = [.. numbers.Select(number => (correlation * (number - mean) / deviation) + (noise * random.NextGaussian()))];
        int[] order = [.. Enumerable.Range(0, input.Examples).OrderBy(i => places[i])];
        return PartitionSteps.Cut(order, PartitionSteps.EvenSizes(input.Examples, centres));
    }

    private static double[] NumbersOf(PartitionInput input)
    {
        IReadOnlyList<string> keys = input.Keys ?? throw PartitionSteps.Refusal(
            "The continuous partition needs a number for every example, and this set has none. Name the column of the CSV file in data.csv.key.");
        return [.. keys.Select((key, row) => double.TryParse(key, NumberStyles.Float, NumberFormatInfo.InvariantInfo, out double number) && double.IsFinite(number)
            ? number
            : throw PartitionSteps.Refusal($"The continuous partition needs a finite number for every example; example {row + 1} has \"{key}\" in the key column. Use the natural partition for names."))];
    }
}
