using FedActors.Data.Partitions;
using FedActors.Learning.Partitions;

namespace FedActors.Learning.Tests.Partitions;

public sealed class InnerDirichletPartitionerTests : PartitionerContract
{
    private protected override IPartitioner Create() => new InnerDirichletPartitioner(0.5);

    [Theory]
    [InlineData(1e-5)]
    [InlineData(0.1)]
    [InlineData(100)]
    public void Sizes_are_alike_however_the_classes_are_mixed(double alpha)
    {
        for (ulong seed = 0; seed < 5; seed++)
        {
            Assert.All(new InnerDirichletPartitioner(alpha).Partition(Sample(3007), 12, seed), own => Assert.InRange(own.Length, 250, 251));
        }
    }

    [Fact]
    public void A_smaller_alpha_is_more_skewed()
    {
        PartitionInput input = Sample(20_000);
        double[] skew = [.. new[] { 0.1, 0.5, 2, 100 }.Select(alpha => Enumerable.Range(0, 5).Average(seed =>
            new PartitionSummary(input, new InnerDirichletPartitioner(alpha).Partition(input, 20, (ulong)seed)).MeanTotalVariation!.Value))];

        Assert.Equal(skew.OrderDescending(), skew);
        Assert.InRange(skew[0], 0.55, 0.85);
        Assert.InRange(skew[3], 0.01, 0.1);
    }
}
