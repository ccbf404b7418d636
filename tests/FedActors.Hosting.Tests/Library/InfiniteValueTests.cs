namespace FedActors.Hosting.Tests.Library;

public sealed class InfiniteValueTests : LibraryTest
{
    [Theory]
    [InlineData(ModelType.Linear)]
    [InlineData(ModelType.Trees)]
    public async Task An_infinite_number_is_named_with_its_site_and_column(ModelType type)
    {
        static Site Draw(string name, int first) => Site.From(name, Enumerable.Range(first, 90)
            .Select(row => new { Ratio = 1.0 / row, Bands = new[] { row % 5, -1f / row }, Cost = row % 7 * 1.5 }));

        await RunAsync(Job.Regress("Cost", type) with { Rounds = 1 }, Draw("north", 0), Draw("south", 1));

        string warning = Assert.Single(Log.Warnings, line => line.Contains("infinite", StringComparison.Ordinal));
        Assert.Matches("north: .*Ratio.*Bands1", warning);
    }
}
