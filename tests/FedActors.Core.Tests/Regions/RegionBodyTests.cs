using FedActors.Core.Aggregation;
using FedActors.Core.Randomness;
using FedActors.Core.Regions;
using FedActors.Core.Vectors;

namespace FedActors.Core.Tests.Regions;

public sealed class RegionBodyTests
{
    // Several full chunks and a partial one.
    private const int Dimension = 5_003, Numbers = 2;

    private static readonly FixedPointScale Scale = FixedPointScale.For(2, 1000, 20_000).WithNumbers(Numbers, 100);

    [Fact]
    public void Sum_of_regions_has_the_bits_of_the_sum_of_all_their_centres()
    {
        ModelSum flat = SumOf(0, 12), top = new(Dimension, Scale);
        var runner = new PoolRangeRunner(3);
        foreach ((int first, int end) in ((int, int)[])[(0, 5), (5, 6), (6, 12)])
        {
            ModelSum region = SumOf(first, end);
            Assert.True(top.Add(new UpdateVector(RegionBody.Write(region)), region.TotalWeight, runner).IsFolded);
        }

        Assert.True(flat.Ring.SequenceEqual(top.Ring));
        Assert.Equal(flat.Digest(), top.Digest());
        Assert.Equal((flat.Count, flat.TotalWeight), (top.Count, top.TotalWeight));
    }

    [Theory]
    [InlineData(0, 3, FoldResult.TotalWeightOutOfRange, "1 to")]
    [InlineData(1, 5, FoldResult.TotalWeightOutOfRange, "its update declared weight")]
    [InlineData(2 + Dimension - Numbers - 1, long.MaxValue / 2, FoldResult.ValueOutOfRange, "1 invalid element")]
    [InlineData(2 + Dimension - 1, long.MinValue, FoldResult.NumberOutOfRange, "scalar 2 of 2")]
    internal void Region_cannot_claim_what_its_centres_cannot_reach(int place, long forged, FoldResult verdict, string word)
    {
        ModelSum region = SumOf(0, 1), top = SumOf(1, 4);
        var before = top.Digest();
        float[] body = RegionBody.Write(region);
        System.Runtime.InteropServices.MemoryMarshal.Cast<float, long>(body.AsSpan())[place] = place == 0 ? region.TotalWeight + forged : forged;

        FoldOutcome outcome = top.Add(new UpdateVector(body), region.TotalWeight);

        Assert.Equal(verdict, outcome.Verdict);
        Assert.Contains(word, outcome.Message, StringComparison.Ordinal);
        Assert.Equal(before, top.Digest());
    }

    [Fact]
    public void Sum_of_another_model_is_refused()
    {
        ModelSum region = SumOf(0, 2), top = new(Dimension + 1, Scale);
        Assert.Equal(FoldResult.WrongLength, top.Add(new UpdateVector(RegionBody.Write(region)), region.TotalWeight).Verdict);
    }

    private static ModelSum SumOf(int first, int end)
    {
        var sum = new ModelSum(Dimension, Scale);
        for (int centre = first; centre < end; centre++)
        {
            var random = new SeededRandom(1, 1, centre, RandomPurpose.SyntheticUpdate);
            float[] update = [.. Enumerable.Range(0, Dimension).Select(_ => (float)((2 * random.NextDouble()) - 1))];
            Assert.True(sum.Fold(update, 1 + (centre * 77)).IsFolded);
        }

        return sum;
    }
}
