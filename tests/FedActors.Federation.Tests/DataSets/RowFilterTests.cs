using Contracts.Postgres;
using FedActors.Data.Requests;
using FedActors.Data.Sources;
using FedActors.Hocon;
using FedActors.Hocon.Values;
using Npgsql;

namespace FedActors.Federation.Tests.DataSets;

public sealed class RowFilterTests
{
    private static readonly string[] Untidy =
    [
        "Age;Ward Name;smoker;flag;dose;seen;zip;form;died",
        "18;ICU;Ja;1;1,5;13.02.2024;02139;x;no",
        "17,5; icu ;nein;0;1,250;01.02.2024;10115;;yes",
        "NA;Chirurgie;Ja;0;-999;;02139;;no",
        "65;;?;;2;02.01.2024 13:45;20095;x;yes",
        "-;unknown;nein;1;0,25;31.12.2023;01067;;no",
    ];

    [Theory]
    [InlineData("age>=18 AND ward IN(icu,surgery)", "age >= 18 and ward in (icu, surgery)")]
    [InlineData("(a == 1 or b <> 2) and not (c is NULL)", "(a = 1 or b != 2) and c is not missing")]
    [InlineData("a = 1 or (b = 2 and (c = 3 and d = 4))", "a = 1 or b = 2 and c = 3 and d = 4")]
    [InlineData("\"blood pressure\" not between -1.5 and 1e3", "'blood pressure' not between -1.5 and 1e3")]
    [InlineData("not (`or` = 'it''s' or größe < 2024-02-01)", "not ('or' = 'it''s' or größe < 2024-02-01)")]
    [InlineData("notes = order and index not in (\"a, b\")", "notes = order and index not in ('a, b')")]
    public void A_filter_has_one_canonical_text(string written, string canonical) =>
        Assert.Equal((canonical, canonical), (RowFilter.Parse(written).ToString(), RowFilter.Parse(canonical).ToString()));

    [Theory]
    [InlineData("age >= ", 8, "a value")]
    [InlineData("age > 1,5", 8, "decimals with a point")]
    [InlineData("age > old", 7, "Text values cannot be ordered")]
    [InlineData("seen > 01/02/2024", 8, "2024-02-01")]
    [InlineData("seen > 2024-02-30", 8, "2024-02-01")]
    [InlineData("age = null", 7, "is missing")]
    [InlineData("ward = 'icu", 8, "never closed")]
    [InlineData("ward like 'i%'", 6, "Functions and patterns are not supported")]
    [InlineData("lower(ward) = icu", 6, "Functions and patterns are not supported")]
    [InlineData("age = 1; drop table t", 8, "or the end")]
    [InlineData("age between 65 and 18", 13, "lower one first")]
    [InlineData("(age = 1", 9, "Close the parenthesis")]
    [InlineData("ward = '\\u001b[2J'", 9, "invisible character")]
    public void A_mistake_is_refused_in_the_configuration_with_its_position_and_fix(string where, int position, string fix)
    {
        string message = Assert.Throws<HoconException>(() => Texts.Options($"data {{ source = declared, where = \"{where}\" }}")).Message;

        Assert.Contains($"at character {position}:", message, StringComparison.Ordinal);
        Assert.Contains(fix, message, StringComparison.Ordinal);
    }

    [Fact]
    public void Length_and_depth_are_limited()
    {
        Assert.Contains("levels", Assert.Throws<FormatException>(() => RowFilter.Parse(new string('(', 3000))).Message, StringComparison.Ordinal);
        Assert.Contains("at most 4000", Assert.Throws<FormatException>(() => RowFilter.Parse($"a = {new string('b', 4000)}")).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("age >= 18", "1 4")]
    [InlineData("not age >= 18", "2")]
    [InlineData("age = 17.50", "2")]
    [InlineData("age is missing", "3 5")]
    [InlineData("ward_name in (icu, SURGERY)", "1 2 3")]
    [InlineData("ward_name != icu", "3 5")]
    [InlineData("ward_name not in (icu, dental) or age > 60", "3 4 5")]
    [InlineData("smoker = true", "1 3")]
    [InlineData("flag = no", "2 3")]
    [InlineData("dose between 1 and 1.25", "2")]
    [InlineData("dose < 1", "5")]
    [InlineData("seen >= 2024-02-01", "1 2")]
    [InlineData("seen = '2024-01-02 13:45'", "4")]
    [InlineData("zip = 02139", "1 3")]
    [InlineData("form = no", "2 3 5")]
    [InlineData("died = yes", "2 4")]
    [InlineData("age * dose > 25 & ward_name == 'icu'", "1")]
    [InlineData("!(ward_name %in% c('icu', 'surgery'))", "4 5")]
    [InlineData("is.na(age) | seen - as.Date('2024-02-01') == 12", "1 3 5")]
    [InlineData("smoker & !flag", "3")]
    public void Cells_compare_as_training_reads_them(string where, string rows)
    {
        using var wards = new Wards(Untidy);
        using SiteRows selected = SiteRows.Open(wards.Source("csv { label = died, missing = [-999], spellings { Chirurgie = surgery } }"), new() { Where = where });

        Assert.Equal(rows, string.Join(' ', selected.Table.Lines.Select(line => line - 1)));
    }

    [Theory]
    [InlineData("age = old")]
    [InlineData("age > 2024-01-01")]
    [InlineData("seen > 5")]
    [InlineData("flag = f")]
    [InlineData("age > 1000 and ward_name > 5")]
    public void A_comparison_that_does_not_fit_its_column_is_refused_without_a_cell_for_the_operator(string where)
    {
        using var wards = new Wards(Untidy);

        string told = Assert.Throws<DataRequestException>(() => SiteRows.Open(wards.Source(), new() { Where = where })).ForOperator;

        Assert.Contains("does not match the type", told, StringComparison.Ordinal);
        Assert.DoesNotContain("ICU", told, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public void Seeded_filters_select_the_rows_that_PostgreSQL_selects()
    {
        using var database = new PostgresSchemaGround();
        using NpgsqlConnection connection = database.Connect();
        var random = new Random(7);
        string[] columns = ["a", "w", "d"], signs = ["=", "<>", "<", "<=", ">", ">="];
        string Value(int column) => column switch { 0 => $"{random.Next(-3, 4)}.5", 1 => $"'w{random.Next(4)}'", _ => $"'2024-02-1{random.Next(5)}'" };
        string Filter(int depth) => (random.Next(depth == 0 ? 4 : 9), random.Next(3), random.Next(2) == 0 ? "" : "not ") switch
        {
            (0, var column, var not) => $"{columns[column]} is {not}null",
            (1, var column, var not) => $"{columns[column]} {not}in ({Value(column)}, {Value(column)})",
            (2, _, var not) => $"a {not}between -{random.Next(1, 3)}.5 and {random.Next(3)}.5",
            (3, var column, _) => $"{columns[column]} {signs[random.Next(column == 1 ? 2 : 6)]} {Value(column)}",
            (4 or 5, _, var not) => $"{not}({Filter(depth - 1)})",
            (var kind, _, _) => $"{Filter(depth - 1)} {(kind == 6 ? "or" : "and")} {Filter(depth - 1)}",
        };
        string[][] rows = [.. Enumerable.Range(0, 60).Select(_ => Enumerable.Range(0, 3).Select(column => random.Next(4) == 0 ? "NULL" : Value(column)).ToArray())];
        database.Execute($"create schema {database.Schema}; create table t (line bigint, a numeric, w text, d date); "
            + $"insert into t values {string.Join(", ", rows.Select((row, i) => $"({i + 2}, {string.Join(", ", row)})"))}");
        using var wards = new Wards(["a,w,d,died", .. rows.Select((row, i) => $"{string.Join(',', row).Replace("'", "", StringComparison.Ordinal)},{i % 2}")]);
        using SiteRows all = SiteRows.Open(wards.Source(), DataRequest.None);

        long[] Lines(string where) =>
            new TableEvaluator(all.Table, "", RowFilter.Parse(where).ToExpression())
                .LinesWhere(RowFilter.Parse(where).ToExpression());
        foreach (string where in Enumerable.Range(0, 300).Select(_ => Filter(3)))
        {
            using var command = new NpgsqlCommand($"select array(select line from t where {where} order by line)", connection);
            long[] expected = (long[])command.ExecuteScalar()!;
            Assert.Equal(expected, Lines(where));
            Assert.Equal(expected, Lines(RowFilter.Parse(where).ToString()));
        }
    }
}
