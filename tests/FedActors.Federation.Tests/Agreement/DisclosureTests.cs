using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Contracts;
using FedActors.Computations.Agreement;
using FedActors.Computations.Statistics;
using FedActors.Data.Schemas;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Options;
using FedActors.Data.Tables.Scanning;
using FedActors.Learning.Tables;
using FedActors.Sites.Terms;

namespace FedActors.Federation.Tests.Agreement;

/// <summary>
/// Tests that neither the sites' column reports nor the seed node's published statistics are based on a few rows.
/// </summary>
public sealed class DisclosureTests : IDisposable
{
    private const int CellMin = 5;

    private readonly TemporaryDirectory _directory = new();
    private int _files;

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void One_patients_diagnosis_and_only_laboratory_value_are_in_nothing_that_is_said(bool isMasked)
    {
        Table ward = Write("age,diagnosis,troponin,y", 40, i => $"{30 + i},{(i == 7 ? "huntington" : i % 2 == 0 ? "asthma" : "copd")},{(i == 7 ? "7.31" : "")},{YesNo(i % 3 == 0)}");
        var agreed = new AgreedColumns([ward.Profile], CellMin, isMasked);

        string said = JsonSerializer.Serialize(agreed.Tables[0], AgreementJson.Default.SiteTable) + SchemaJson.Write(agreed.Schema)
            + JsonSerializer.Serialize(agreed.Statistics, AgreementJson.Default.FederationStatistics) + string.Concat(agreed.Parts);
        Assert.DoesNotContain("huntington", said, StringComparison.Ordinal);
        Assert.DoesNotContain("7.31", said, StringComparison.Ordinal);
        SchemaColumn diagnosis = agreed.Schema.Columns.Single(column => column.Name == "diagnosis");
        Assert.Equal(["asthma", "copd", "other"], diagnosis.Categories);
        Assert.Equal((CellMin, "other"), (agreed["diagnosis"].Missing, Assert.Single(agreed["diagnosis"].Suppressed!)));
        Assert.Equal([0, 0, 1], ward.Read(agreed.Schema).Examples.Features.Slice(7 * agreed.Schema.FeatureCount + 1, 3).ToArray());
    }

    [Fact]
    public void A_category_or_class_that_is_rare_here_is_used_if_another_site_or_the_run_names_it()
    {
        Table few = Write("ward,y", 30, i => $"{(i < 2 ? "burns" : "icu")},{(i == 3 ? "relapse" : i % 2 == 0 ? "cured" : "dead")}");
        Table many = Write("ward,y", 30, i => $"{(i < 10 ? "burns" : "icu")},{(i % 3 == 0 ? "relapse" : i % 3 == 1 ? "cured" : "dead")}");
        Assert.Equal(["cured", "dead"], new AgreedColumns([few.Profile], CellMin, false).Schema.Label.Classes);

        Schema together = new AgreedColumns([few.Profile, many.Profile], CellMin, false).Schema;
        TableRows rows = few.Read(together);
        Assert.Equal("relapse", together.Label.Classes[rows.Examples.Labels[3]]);
        Assert.Equal(1, rows.Examples.Features[together.FeatureNames.ToList().IndexOf("ward=burns")]);

        Schema written = SchemaJson.ReadPart("""{ "label": "y", "classes": ["cured", "dead", "relapse"] }""", "run");
        Assert.Equal(2, few.Read(new AgreedColumns([few.Profile], CellMin, false, written).Schema).Examples.Labels[3]);
    }

    [Fact]
    public void Rows_of_a_class_that_nobody_names_are_left_out_and_are_not_in_the_totals()
    {
        Table table = Write("age,y", 40, i => $"{30 + i},{(i == 3 ? "relapse" : i % 2 == 0 ? "cured" : "dead")}");
        var agreed = new AgreedColumns([table.Profile], CellMin, false);
        TableRows rows = table.Read(agreed.Schema with { Label = agreed.Schema.Label with { RareClasses = ["relapse"] } });
        Assert.Equal((39, 39L, 0L), (rows.Examples.Count, agreed.Statistics.Rows, agreed["y"].Missing));
        Assert.Contains(rows.Notes, note => note.StartsWith("1 row skipped", StringComparison.Ordinal));
        Assert.Contains("Its rows are left out", Assert.Single(new SchemaMerge([("a", agreed.Tables[0])]).Run().Notes));
    }

    [Fact]
    public void The_rare_answer_of_a_yes_or_no_label_is_a_class()
    {
        Table table = Write("age,y", 40, i => $"{30 + i},{YesNo(i < 3)}");
        Schema schema = new AgreedColumns([table.Profile], CellMin, false).Schema;
        Assert.Equal(["no", "yes"], schema.Label.Classes);
        Assert.Equal(3, table.Read(schema).Examples.Labels.ToArray().Sum());
    }

    [Fact]
    public void A_second_class_that_is_rare_at_every_site_has_to_be_named_by_the_run()
    {
        Table table = Write("age,y", 40, i => $"{30 + i},{(i < 3 ? "relapse" : "cured")}");
        string message = Assert.Throws<AgreementException>(() => new AgreedColumns([table.Profile], CellMin, false)).Message;
        Assert.Contains("data.schema = { label = y, classes = [...] }", message, StringComparison.Ordinal);
        Assert.DoesNotContain("relapse", message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_rare_answer_of_a_yes_or_no_column_stays_that_answer()
    {
        Table table = Write("smoker,y", 40, i => $"{(i < 2 ? "true" : "false")},{YesNo(i % 2 == 0)}");
        SchemaColumn smoker = new AgreedColumns([table.Profile], CellMin, false).Schema.Columns.Single();
        Assert.Equal((ColumnKind.YesNo, null), (smoker.Kind, smoker.OtherCategory));
    }

    [Theory]
    [InlineData(40, "1", false)]
    [InlineData(40, "1", true)]
    [InlineData(40, "7310", true)]
    [InlineData(3000, "1", false)]
    [InlineData(3000, "7310", false)]
    public void A_few_values_among_zeros_do_not_follow_from_the_mean(int rows, string value, bool isMasked)
    {
        Table table = Write("dose,y", rows, i => $"{(i is 5 or 9 ? value : "0")},{YesNo(i % 2 == 0)}");
        var agreed = new AgreedColumns([table.Profile], CellMin, isMasked);
        Assert.Equal((0, 0, 0), (agreed["dose"].Mean, agreed["dose"].Deviation, agreed.Tables[0].Columns[0].Magnitude));
    }

    [Theory]
    [InlineData(40, false, 987.6)]
    [InlineData(300, true, 987.6)]
    [InlineData(300, false, -1e9, 987.6, 500.0)]
    [InlineData(30_000, false, 98765.4, 98765.4)]
    public void A_few_extreme_values_do_not_follow_from_mean_and_deviation(int rows, bool isMasked, params double[] extremes)
    {
        static double Usual(int row) => 1 + (row * 7 % 11 / 5.0);
        Table table = Write("lactate,y", rows, i => FormattableString.Invariant($"{(i < extremes.Length ? extremes[i] : Usual(i))},{YesNo(i % 2 == 0)}"));
        ColumnStatistics lactate = new AgreedColumns([table.Profile], CellMin, isMasked)["lactate"];

        double[] others = [.. Enumerable.Range(0, rows).Skip(extremes.Length).Select(Usual)];
        double mean = others.Average(), tolerance = rows > 10_000 ? 0.03 : 1e-4;
        Assert.Equal(mean, lactate.Mean!.Value, tolerance);
        Assert.Equal(Math.Sqrt(others.Average(value => Math.Pow(value - mean, 2))), lactate.Deviation!.Value, tolerance);
        Assert.InRange(lactate.Quantiles![2], 1.7, 2.3);
    }

    [Theory]
    [InlineData(8, 500)]
    [InlineData(1, 12)]
    public void Enough_extreme_values_or_a_mild_one_stay_in_the_mean(int count, double extreme)
    {
        double[] values = [.. Enumerable.Range(0, 300).Select(i => i < count ? extreme : 1 + (i % 3))];
        Table table = Write("days,y", values.Length, i => $"{values[i]},{YesNo(i % 2 == 0)}");
        Assert.Equal(values.Average(), new AgreedColumns([table.Profile], CellMin, false)["days"].Mean!.Value, 1e-4);
    }

    [Fact]
    public void The_counts_of_two_runs_do_not_differ_by_a_small_cell_whichever_sites_and_masks_they_have()
    {
        int shown = 0;
        for (int seed = 0; seed < 60; seed++)
        {
            var random = new Random(seed);
            TableProfile Site(int rows) =>
                Write("ward,y", rows, i => $"ward {(char)('a' + (int)(4 * Math.Pow(random.NextDouble(), 2)))},{YesNo(i % 2 == 0)}").Profile;
            TableProfile[] sites = [Site(200), Site(150), Site(random.Next(10, 60))];
            List<FederationStatistics> published = [];
            for (int run = 0; run < 3; run++)
            {
                published.Add(new AgreedColumns(sites[..random.Next(2, 4)], CellMin, random.Next(2) == 0).Statistics.Beside(published));
                foreach (FederationStatistics earlier in published[..^1])
                {
                    long[] differences = [.. published[^1].Columns[0].Categories!.Join(
                        earlier.Columns[0].Categories!, cell => cell.Value, cell => cell.Value, (cell, before) => cell.Count - before.Count)];
                    RequireNoSmall(seed, [.. differences.Append(published[^1].Rows - earlier.Rows - differences.Sum()).Select(Math.Abs)]);
                    shown += differences.Length;
                }
            }
        }

        Assert.True(shown > 400, $"only {shown} of 720 counts are shown");
    }

    [Fact]
    public void Small_cells_of_several_sites_add_up_exactly_under_masks()
    {
        TableProfile[] sites = [.. Enumerable.Range(0, 4).Select(_ => Write("flag,age,y", 40, i => $"{(i < 2 ? 1 : 0)},{(i == 9 || i == 10 ? "" : 30 + i)},{YesNo(i % 2 == 0)}").Profile)];
        var agreed = new AgreedColumns(sites, CellMin, isMasked: true);
        Assert.Equal(8 / 160.0, agreed["flag"].Mean!.Value, 1e-6);
        Assert.Equal(8, agreed["age"].Missing);
    }

    [Fact]
    public void A_site_with_a_few_rows_names_its_columns_and_nothing_else()
    {
        Table small = Write("age,diagnosis,y", 3, i => $"{930 + i},hiv,{YesNo(i == 0)}");
        Table large = Write("age,diagnosis,y", 40, i => $"{30 + i},{(i % 2 == 0 ? "asthma" : "copd")},{YesNo(i % 3 == 0)}");
        var agreed = new AgreedColumns([small.Profile, large.Profile], CellMin, false);
        SiteTable said = agreed.Tables[0];
        Assert.Equal((false, 0, 0), (said.GivesSums, said.RowsMagnitude, said.Classes!.Count));
        Assert.All(said.Columns, column => Assert.Equal((0, 0, false), (column.Magnitude, column.Words?.Count ?? 0, column.HasOther)));
        Assert.Equal((40L, 3), (agreed.Statistics.Rows, small.Read(agreed.Schema).Examples.Count));
    }

    [Fact]
    public void In_random_federations_no_count_is_small_or_follows_from_the_totals_and_quantiles_lie_within_the_data()
    {
        for (int seed = 0; seed < 150; seed++)
        {
            var random = new Random(seed);
            var values = new Dictionary<string, List<double>> { ["flag"] = [], ["days"] = [], ["cost"] = [] };
            string Keep(string column, double value)
            {
                values[column].Add(value);
                return value.ToString(CultureInfo.InvariantCulture);
            }

            (bool isMasked, double rare, double missing) = (seed % 3 == 0, 0.3 * random.NextDouble(), 0.1 * random.NextDouble());
            TableProfile[] sites = [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => Write("ward,flag,days,cost,y", random.Next(20, 300), i => string.Join(',',
                random.NextDouble() < missing ? "" : $"ward {(char)('a' + (int)(8 * Math.Pow(random.NextDouble(), 4)))}",
                Keep("flag", random.NextDouble() < rare ? 1 : 0),
                Keep("days", random.NextDouble() < 0.6 ? 0 : random.Next(10)),
                random.NextDouble() < missing ? "" : Keep("cost", Math.Round(Math.Exp(3 + (4 * random.NextDouble() * random.NextDouble())), 2)),
                YesNo(i % 2 == 0))).Profile)];
            var agreed = new AgreedColumns(sites, CellMin, isMasked);

            foreach (ColumnStatistics column in agreed.Statistics.Columns)
            {
                long[] counts = [.. column.Categories?.Select(category => category.Count) ?? []];
                RequireNoSmall(seed, [.. counts, column.Missing, counts.Length == 0 ? 0 : agreed.Statistics.Rows - counts.Sum()]);
                Assert.All(column.Quantiles ?? [], value => Assert.InRange(value, values[column.Name].Min() - 1e-4, values[column.Name].Max() + 1e-4));
            }

            for (int site = 0; site < sites.Length && !isMasked; site++)
            {
                (JsonObject first, JsonObject second) = (agreed.Parts[site], agreed.Parts[sites.Length + site]);
                long rows = (long)first["rows"]!;
                long[] wards = CountsOf(first["columns"]!["ward"]);
                RequireNoSmall(seed, [.. wards, rows - wards.Sum()]);
                foreach (JsonNode column in values.Keys.Select(name => second["columns"]![name]!))
                {
                    RequireNoSmall(seed, [(long)column["values"]!, rows - (long)column["values"]!, .. CountsOf(column["histogram"])]);
                }
            }
        }
    }

    private static long[] CountsOf(JsonNode? counts) => [.. counts?.AsObject().Select(each => (long)each.Value!) ?? []];

    private static void RequireNoSmall(int seed, long[] counts) =>
        Assert.True(counts.All(count => count == 0 || count >= CellMin), $"seed {seed}: {string.Join(", ", counts)}");

    private static string YesNo(bool isYes) => isYes ? "yes" : "no";

    private Table Write(string header, int rows, Func<int, string> row)
    {
        string path = _directory[$"{_files++}.csv"];
        File.WriteAllLines(path, Enumerable.Range(0, rows).Select(row).Prepend(header));
        return Table.Open(path, new TableOptions { Label = "y" });
    }
}
