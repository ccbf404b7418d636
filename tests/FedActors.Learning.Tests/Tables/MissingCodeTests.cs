using System.Globalization;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Columns;
using FedActors.Data.Tables.Options;
using FedActors.Learning.Tests.Datasets;

namespace FedActors.Learning.Tests.Tables;

/// <summary>Cells that may be missing values or measurements.</summary>
public sealed class MissingCodeTests : IDisposable
{
    private static readonly string[] Codes = ["-999", "-99", "-9", "999", "9999", "998", "888", "999.9", "-9999.0", "-999.25"];

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_customary_code_is_asked_about_until_either_answer_is_given()
    {
        for (int seed = 0; seed < 40; seed++)
        {
            var random = new Random(seed);
            (string code, double scale) = (Codes[seed % Codes.Length], 1 + (200 * random.NextDouble()));
            string[] cells = Draw(row => row % 50 == 7 ? code : Format(scale * random.NextDouble()));

            ColumnProfile asked = Read(cells, new());

            Assert.Equal(DoubtCause.MissingCode, asked.DoubtCause);
            Assert.True(Read(cells, new() { MissingWords = asked.StrayWords }) is { Doubt: null, Missing: 8 });
            Assert.True(Read(cells, new() { ConfirmedValues = ["x"] }) is { Doubt: null, Missing: 0 });
        }
    }

    [Fact]
    public void A_rare_code_is_found_beyond_the_sample_of_a_large_table() => Assert.Equal(
        ["-999"],
        Read([.. Enumerable.Range(0, 200_000).Select(row => row % 50_000 == 77 ? "-999" : $"{row % 11}")], new()).StrayWords);

    [Theory]
    [InlineData(18, 99)]
    [InlineData(-9, 35)]
    [InlineData(-1, 1)]
    [InlineData(-2, 2)]
    [InlineData(-99, 99)]
    [InlineData(80, 99)]
    [InlineData(0, 999)]
    public void A_scale_that_ends_at_such_a_number_is_not_asked_about(int least, int greatest)
    {
        var random = new Random(1);
        string[] cells =
            Draw(row => $"{(row < 10 ? Math.Clamp(9999 * (row - 5), least, greatest) : random.Next(least, greatest + 1))}");

        Assert.Null(Read(cells, new()).Doubt);
    }

    [Fact]
    public void None_is_asked_about_only_if_the_column_has_no_zero()
    {
        string[] smokers = Draw(row => row % 2 == 0 ? "none" : $"{1 + (row % 40)}");

        Assert.Equal(DoubtCause.NoneOrZero, Read(smokers, new()).DoubtCause);
        Assert.Null(Read([.. smokers, "0"], new()).Doubt);
        Assert.True(Read(smokers, new() { MissingWords = ["none"] }) is { Doubt: null, Missing: 200 });
        Assert.True(Read(smokers, new() { Spellings = [new("none", "0")] }) is { Doubt: null, Missing: 0 });
    }

    [Fact]
    public void A_code_that_is_a_real_value_in_another_column_is_not_offered_as_missing_everywhere()
    {
        string rows = string.Join('\n', Draw(row => $"{(row % 20 == 3 ? 999 : row % 70)},{800 + row}"));

        ColumnProfile age = Table.Open(_directory.Write("two.csv", $"age,price\n{rows}"), new()).Profile.Find("age")!;

        Assert.Empty(age.StrayWords);
        Assert.Contains("data.csv.missing would also empty \"price\"", age.Doubt, StringComparison.Ordinal);
    }

    private static string Format(double value) => value.ToString("0.0", CultureInfo.InvariantCulture);

    private static string[] Draw(Func<int, string> cell) => [.. Enumerable.Range(0, 400).Select(cell)];

    private ColumnProfile Read(string[] cells, TableOptions options) => Table.Open(
        _directory.Write("one.csv", string.Join('\n', cells.Select(cell => $"{cell},a").Prepend("x,y"))), options)
        .Profile.Find("x")!;
}
