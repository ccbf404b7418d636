namespace FedActors.Data.Partitions;

/// <summary>
/// Creates sites of equal size that differ in a numeric key, such as age or year. The first site has the lowest values and the
/// last the highest.
/// </summary>
/// <remarks>
/// Based on the continuous partitioner of Flower Datasets. Examples are sorted by r z + sqrt(1 - r^2) e, where z is the
/// standardised key and e is standard normal. Flower uses r z + (1 - r) e, whose correlation with z is not r.
/// </remarks>
/// <param name="correlation">
/// The correlation r, in [0, 1], between the key column and the score by which examples are sorted into sites. 0 gives IID
/// sites; 1 gives each site its own range of key values.
/// </param>
internal sealed class ContinuousPartitioner(double correlation) : IPartitioner
{
    public int[][] Partition(PartitionInput input, int centres, ulong seed)
    {
        PartitionSteps.RequireEnough(input, centres, examplesMin: 1);
        double[] numbers = NumbersOf(input);
        double mean = numbers.Average(), deviation = Math.Sqrt(numbers.Average(number => (number - mean) * (number - mean)));
        if (!(deviation > 0 && double.IsFinite(deviation)))
        {
            throw PartitionSteps.Refusal(
                "The continuous partition needs a key that varies between examples, but the key column's standard deviation is "
                + $"{deviation:R}. Specify another column in data.csv.key.");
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
            "The continuous partition needs a number for every example, but this data set has none. Set data.csv.key to a "
            + "numeric column in the CSV file.");
        return [.. keys.Select((key, row) => double.TryParse(key, NumberStyles.Float, NumberFormatInfo.InvariantInfo, out double number) && double.IsFinite(number)
            ? number
            : throw PartitionSteps.Refusal("The continuous partition needs a finite number for every example; example "
                + $"{row + 1} has \"{key}\" in the key column. Use the natural partition if the keys are names."))];
    }
}
