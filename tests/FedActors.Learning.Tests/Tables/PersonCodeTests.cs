using FedActors.Data.Tables;
using FedActors.Data.Tables.Columns;
using FedActors.Data.Tables.Options;
using FedActors.Learning.Tests.Datasets;

namespace FedActors.Learning.Tests.Tables;

/// <summary>The heading is always "x", so only the values decide.</summary>
public sealed class PersonCodeTests : IDisposable
{
    private const string Countries = "Austria|Brazil|Canada|Chile|China|Costa Rica|Egypt|France|Germany|Ghana|India|Italy|Japan"
        + "|Kenya|Mexico|New Zealand|Norway|Peru|Poland|South Africa|Spain|Sweden|Thailand|United Kingdom|United States";

    private readonly TemporaryDirectory _directory = new();
    private readonly Random _random = new(1);

    public void Dispose() => _directory.Dispose();

    /// <param name="pattern">9 is a digit, f a hexadecimal one, A and a are letters, and * is two to eight letters.</param>
    [Theory]
    [InlineData("P99999", 1)]
    [InlineData("ffffffffffffffff", 1)]
    [InlineData("ffffffff-ffff-ffff-ffff-ffffffffffff", 1)]
    [InlineData("*.*@*.org", 1)]
    [InlineData("0999999", 1)]
    [InlineData("P999", 11)]
    [InlineData("01-999", 11)]
    [InlineData("999-99-9999", 11)]
    [InlineData("Subject 999", 11)]
    [InlineData("AAAAAA", 11)]
    [InlineData("id_aaaaa", 11)]
    [InlineData("A* A*", 11)]
    [InlineData("A*, A*", 11)]
    [InlineData("599999", 11)]
    [InlineData("5999999999", 11)]
    [InlineData("A*", 60)]
    [InlineData("* *", 60)]
    [InlineData("AAA", 21)]
    [InlineData("A.A.", 21)]
    public void Codes_are_skipped_until_they_are_declared(string pattern, int peopleMin)
    {
        foreach ((int people, int rows) in (ValueTuple<int, int>[])[(peopleMin, 6), (peopleMin, 100), (80, 12)])
        {
            string[] cells = [.. Enumerable.Range(0, 2 * people).Select(_ => Draw(pattern)).Distinct().Take(people)
                .SelectMany(code => Enumerable.Repeat(code, _random.Next(rows / 2, rows * 3 / 2)))];

            ColumnProfile column = Read(cells);

            Assert.True(column.MayHoldCodes, $"{people} people like {cells[0]} with about {rows} rows: {column.PassedOver}");
            bool isNumber = column.PassedOver!.Contains("data.csv.numeric");
            Assert.Null(Read(cells, isNumber ? new() { Numeric = ["x"] } : new() { Categorical = ["x"] }).PassedOver);
        }
    }

    [Theory]
    [InlineData(Countries)]
    [InlineData("jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec")]
    [InlineData("A40|A41|A42|A43|A44|A45|A46|A48|A49|A410")]
    [InlineData("ward A|ward B|ward C|ward D|ward E|ward F|ward G|ward H|ward I|ward J|ward K|ward L")]
    [InlineData("20-24|25-29|30-34|35-39|40-44|45-49|50-54|55-59|60-64|65-69|70-74|75+")]
    [InlineData("< 1 year|1 year|2 years|3 years|4 years|5 years|6 years|7 years|8 years|9 years|10+ years|never")]
    [InlineData("2021Q1|2021Q2|2021Q3|2021Q4|2022Q1|2022Q2|2022Q3|2022Q4|2023Q1|2023Q2|2023Q3|2023Q4")]
    [InlineData("under_10000|10000-49999|over_50000")]
    [InlineData("202401|202402|202403|202404|202405|202406|202407|202408|202409|202410|202411|202412")]
    public void Ordinary_categories_stay(string levels) =>
        Assert.Null(Read(_random.GetItems(levels.Split('|'), 1000)).PassedOver);

    [Theory]
    [InlineData(100_000, 5000, 100)]
    [InlineData(100_000, 1, 800_000)]
    [InlineData(1_700_000_000, 3600, 200)]
    public void Prices_and_times_stay(int least, int step, int steps) =>
        Assert.Null(Read([.. Enumerable.Range(0, 1000).Select(_ => $"{least + (step * _random.Next(steps))}")]).PassedOver);

    [Fact]
    public void Repeated_codes_are_noticed_beyond_the_limit_on_levels() =>
        Assert.True(Read([.. Enumerable.Range(0, 9000).Select(row => $"K{row / 3}")]).RepeatsPersons);

    private string Draw(string pattern) => string.Concat(pattern.Select(symbol => symbol switch
    {
        '9' => $"{_random.Next(10)}",
        'f' => _random.GetHexString(1, lowercase: true),
        'A' or 'a' => $"{(char)(symbol + _random.Next(26))}",
        '*' => Draw(new string('a', _random.Next(2, 9))),
        _ => $"{symbol}",
    }));

    private ColumnProfile Read(string[] cells, TableOptions? options = null) => Table.Open(
        _directory.Write("a.csv", $"x;y\n{string.Concat(cells.Select(cell => $"{cell};a\n"))}"),
        (options ?? new()) with { HasHeader = true }).Profile.Columns[0];
}
