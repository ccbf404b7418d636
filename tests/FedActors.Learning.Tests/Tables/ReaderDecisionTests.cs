using FedActors.Core;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Columns;
using FedActors.Data.Tables.Options;
using FedActors.Data.Tables.Scanning;
using FedActors.Learning.Tables;
using FedActors.Learning.Tests.Datasets;

namespace FedActors.Learning.Tests.Tables;

/// <summary>Tests that the reader drops and merges only on proof, and otherwise keeps the data or asks.</summary>
public sealed class ReaderDecisionTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("total")]
    [InlineData("average")]
    [InlineData("Overall")]
    [InlineData("very good")]
    public void A_last_row_with_ordinary_values_is_kept_and_the_sums_and_means_below_it_are_not(string level)
    {
        var random = new Random(level[0]);
        for (int table = 0; table < 50; table++)
        {
            int?[][] rows = [.. Enumerable.Range(0, random.Next(4, 60))
                .Select(_ => new int?[] { random.Next(40, 80), random.Next(200, 900) })];
            rows[^1] = [.. rows[^1].Select(value => random.Next(3) == 0 ? null : value)];
            string text = "kind,age,income\n" + string.Concat(rows.Select((row, i) =>
                $"{(i == rows.Length - 1 ? level : i % 2 == 0 ? "good" : "poor")},{row[0]},{row[1]}\n"));
            string sums = $"Sum,{rows.Sum(row => row[0])},{rows.Sum(row => row[1])}\n";
            string means = $"Mean,{rows.Average(row => row[0]):F2},{rows.Average(row => row[1]):F2}\n";

            Assert.All(["", sums, means, sums + means, $"{means}{sums}Source: ward 3\n"],
                footer => Assert.Equal(rows.Length, Read(text + footer).Rows));
        }
    }

    [Fact]
    public void A_total_that_does_not_add_up_is_refused_until_the_setting_decides()
    {
        string text = $"ward,cost\n{string.Concat(Enumerable.Range(10, 20).Select(cost => $"icu,{cost}\n"))}Total,400\n";

        Assert.Contains("data.csv.footer-rows = 1", Assert.Throws<MalformedInputException>(() => Read(text)).Message);
        Assert.Equal(21, Read(text, new() { FooterRows = 0 }).Rows);
        Assert.Equal(20, Read($"{text}\nend\n", new() { FooterRows = 2 }).Rows);
        Assert.Contains("footer-rows",
            Assert.Throws<MalformedInputException>(() => Read(text, new() { FooterRows = 30 })).Message);
    }

    [Fact]
    public void A_declared_level_is_data_even_if_its_row_has_the_means() => Assert.Equal(3, Read(
        "credit,income\ngood,30\npoor,41\naverage,35.5\n",
        new() { Categories = new Dictionary<string, IReadOnlyList<string>> { ["credit"] = ["average", "good", "poor"] } }).Rows);

    [Theory]
    [InlineData("0,1,2,>2")]
    [InlineData("1,2,3,<1")]
    [InlineData("1,2,3,X")]
    [InlineData("1,2,none")]
    [InlineData("1,2,2-,3")]
    [InlineData("1,1a,2,2a,3,3a")]
    public void A_short_scale_keeps_every_level_in_any_order_and_reports_that(string levels)
    {
        var random = new Random(1);
        for (int table = 0; table < 10; table++)
        {
            TableProfile profile = Column("x", random.GetItems(levels.Split(','), 100));

            Assert.Equal(levels.Split(','), profile.Columns[0].Categories.Select(level => level.Value));
            Assert.Contains("read as levels", Assert.Single(profile.Decisions).Action);
        }
    }

    [Theory]
    [InlineData("{0}*")]
    [InlineData("~{0}")]
    [InlineData("{0} H")]
    [InlineData("ca. {0}")]
    [InlineData("{0}+")]
    [InlineData("haemolysed")]
    [InlineData("Inf")]
    public void A_measurement_with_odd_cells_stays_a_number_with_a_question_or_a_decision(string odd)
    {
        var random = new Random(2);
        for (int table = 0; table < 20; table++)
        {
            (int values, int every) = (random.Next(8, 200), random.Next(3, 100));
            TableProfile profile = Column("x", Enumerable.Range(1, 200)
                .Select(row => string.Format(null, row % every == 0 ? odd : "{0}", random.Next(values))),
                new() { Analysed = ["x"] });

            Assert.Equal(ColumnKind.Number, profile.Columns[0].Kind);
            Assert.True(profile.Columns[0].Doubt is not null || profile.Decisions.Count > 0);
        }
    }

    [Fact]
    public void A_trailing_minus_is_a_sign_in_a_measurement_and_in_a_column_that_is_declared_numeric()
    {
        Assert.Equal(12, Column("x", Enumerable.Range(-5, 35).Select(value => $"{value:0;0-}")).Columns[0].Mean, 1e-9);
        Assert.Equal(0.5, Column("x", ["1", "2-", "2", "1"], new() { Numeric = ["x"] }).Columns[0].Mean, 1e-9);
    }

    [Fact]
    public void Levels_that_differ_in_case_or_resemble_a_marker_are_not_lost_silently()
    {
        Assert.Contains("differ only in case", Column("x", ["AA", "Aa", "aa"]).Columns[0].Doubt);
        Assert.Contains("one level", Assert.Single(Column("x", ["a", "A", "b"]).Decisions).Action);
        Assert.Contains("NA counts as missing", Assert.Single(Column("x", ["EU", "NA", "EU"]).Decisions).Action);
        Assert.Contains(new CategoryCount("Na", 1), Column("x", ["K", "Na", "K", "NA"]).Columns[0].Categories);
    }

    [Theory]
    [InlineData("patient", "day case,in patient", false)]
    [InlineData("PATIENT", "Day Case,In Patient", false)]
    [InlineData("customer", "tier1,tier2,tier3", false)]
    [InlineData("mobile", "freely,with aid,bedbound", false)]
    [InlineData("patient", "Anna Huber,Bo Lee", true)]
    [InlineData("patient", "P001,P002", true)]
    [InlineData("subject_id", "S01,S02", true)]
    [InlineData("client_id", "C01,C02", false)]
    [InlineData("ward_id", "W01,W02", false)]
    [InlineData("customer_id", "abc1,abc2", false)]
    [InlineData("client_id", "C01,C02,C03,C04,C05,C06,C07,C08,C09,C10,C11,C12", true)]
    [InlineData("user_id", "a1@abc.org,b2@abc.org", true)]
    [InlineData("mrn", "M001,M002", true)]
    [InlineData("email", "a@abc.org,b@abc.org", true)]
    public void Frequent_levels_are_skipped_only_if_they_are_written_like_identities(string name, string levels, bool isSkipped)
    {
        string[] cells = new Random(3).GetItems(levels.Split(','), 300);

        Assert.Equal(isSkipped, Column(name, cells).Columns[0].PassedOver is not null);
        Assert.Null(Column(name, cells, new() { Named = [name] }).Columns[0].PassedOver);
    }

    [Fact]
    public void A_few_patients_with_many_rows_are_skipped_with_advice_that_works()
    {
        string[] cells = [.. Enumerable.Range(0, 400).Select(row => $"P00{1 + (row % 8)}")];

        Assert.Contains("data.csv.categorical", Column("patient_id", cells).Columns[0].PassedOver);
        Assert.Null(Column("patient_id", cells, new() { Categorical = ["patient_id"] }).Columns[0].PassedOver);
    }

    private TableProfile Column(string name, IEnumerable<string> cells, TableOptions? options = null) =>
        Read($"{name},y\n{string.Concat(cells.Select(cell => $"{cell},a\n"))}", options);

    private TableProfile Read(string text, TableOptions? options = null) =>
        Table.Open(_directory.Write("a.csv", text), (options ?? new()) with { HasHeader = true }).Profile;
}
