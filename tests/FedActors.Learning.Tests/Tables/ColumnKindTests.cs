using System.Globalization;
using FedActors.Core;
using FedActors.Data.Names;
using FedActors.Data.Schemas;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Columns;
using FedActors.Data.Tables.Options;
using FedActors.Data.Tables.Scanning;
using FedActors.Data.Values;
using FedActors.Learning.Tables;
using FedActors.Learning.Tests.Datasets;

namespace FedActors.Learning.Tests.Tables;

/// <summary>Tests column type inference, and the rejection of ambiguous columns.</summary>
public sealed class ColumnKindTests : IDisposable
{
    private const string Serials =
        "it may identify people, because its values are serial numbers (if not, list it in the site's data.csv.categorical)";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("<0.5,12.1,0.7,15.2,0.9,11.8", ColumnKind.Number)]
    [InlineData("-,31.2,22.0,33.4,21.1,30.8", ColumnKind.Number)]
    [InlineData("None,31.2,22.0,33.4,21.1,30.8", ColumnKind.Number)]
    [InlineData("12%,93%,15%,88%,11%,97%", ColumnKind.Number)]
    [InlineData("3.1,2.2,5.4,4.5,unknown,1.5", ColumnKind.Number)]
    [InlineData("2024-01-03,2024-01-10,2024-02-03,2024-02-11,,2024-03-05", ColumnKind.Date)]
    [InlineData("2,4,more,2,4,more", ColumnKind.Category)]
    [InlineData("a,b,none,a,b,none", ColumnKind.Category)]
    [InlineData("yes,no,Yes,yes ,no,NO", ColumnKind.YesNo)]
    [InlineData("f,t,f,f,t,t", ColumnKind.YesNo)]
    [InlineData("f,n,f,f,n,n", ColumnKind.Category)]
    [InlineData("WAHR,FALSCH,FALSCH,WAHR", ColumnKind.YesNo)]
    [InlineData("X,,,X,", ColumnKind.YesNo)]
    [InlineData("yes,,,Yes,", ColumnKind.YesNo)]
    [InlineData("x,3.1,2.2,x,4.5,1.5", ColumnKind.Number)]
    [InlineData("keine Angabe,3.1,#WERT!,.A,***,1.5", ColumnKind.Number)]
    [InlineData("0000-00-00,2024-01-10,0000-00-00,2024-02-11,0000-00-00", ColumnKind.Date)]
    [InlineData("20240103,20240110,00000000,20240211,20240305", ColumnKind.Date)]
    [InlineData("20240103,20240110,20240141,20240211,20240305", ColumnKind.Number)]
    [InlineData("EUR 12.50,EUR 7.20,EUR 9.99,EUR 7.20", ColumnKind.Number)]
    [InlineData("ward 12,ward 7,ward 9,ward 7", ColumnKind.Category)]
    internal void Kinds_are_decided_from_all_rows(string cells, ColumnKind kind) => Assert.Equal(kind, Profile(cells, new TableOptions()).Kind);

    [Theory]
    [InlineData("02139,94110,94110,02139,10001,10001", ColumnKind.Category, null)]
    [InlineData("02139,94110,NA,02139,-,94110", ColumnKind.Category, null)]
    [InlineData("02139,94110,60601,02140,10001,73301", ColumnKind.Category, "every value is different")]
    [InlineData("12139,94110,94110,12139,10001,10001", ColumnKind.Number, null)]
    [InlineData("01,12,07,01,12,07", ColumnKind.Number, null)]
    [InlineData("0.5,1.5,0.7,1.9,0.4,1.1", ColumnKind.Number, null)]
    [InlineData("007,12,7,007,12,7", ColumnKind.Number, null)]
    internal void Numbers_of_one_length_of_which_some_begin_with_0_are_codes(string cells, ColumnKind kind, string? reason)
    {
        TableProfile profile = Open(cells, new TableOptions()).Profile;

        Assert.Equal((kind, reason), (profile.Columns[0].Kind, profile.Columns[0].PassedOver));
        Assert.Equal(kind == ColumnKind.Category, profile.Notes.Contains("codes that begin with 0 are read as categories, not numbers: x (02139). If a column is a measurement, list it in data.csv.numeric"));
    }

    [Fact]
    public void Codes_far_down_in_a_long_table_are_found_and_a_number_to_predict_is_none()
    {
        string cells = string.Join(',', Enumerable.Range(0, 30_000).Select(i => i < 20_000 ? $"{10_000 + (i % 50)}" : $"0{1000 + (i % 50)}"));

        Assert.Equal((ColumnKind.Category, 100), (Profile(cells, new TableOptions()).Kind, Profile(cells, new TableOptions()).Categories.Count));
        Assert.Equal(ColumnKind.Number, Table.Open(_directory.File("a.csv"), new TableOptions { Label = "x", IsRegression = true, Delimiter = ';' }).Profile.Columns[0].Kind);
    }

    [Fact]
    public void A_quantity_that_looks_like_codes_is_a_number_where_somebody_says_so()
    {
        Assert.Equal((ColumnKind.Number, 27), (Profile("027,110,027,003", new TableOptions { Numeric = ["X"] }).Kind, Profile("027,027,027", new TableOptions { Numeric = ["X"] }).Mean));
        Assert.Equal(ColumnKind.Category, Profile("027,110,027,003", new TableOptions()).Kind);
    }

    [Theory]
    [InlineData("Patient", "P{0:000}", 3, "it identifies a person or other subject")]
    [InlineData("subject_id", "{0}", 50, "it identifies a person or other subject")]
    [InlineData("Kundennummer", "{0}", 3, "it identifies a person or other subject")]
    [InlineData("Nachname", "Huber {0}", 50, "it identifies a person or other subject")]
    [InlineData("bed", "B{0:000}", 3, Serials)]
    [InlineData("bed", "B{0:000}", 30, Serials)]
    [InlineData("stay", "{0}", 3, null)]
    [InlineData("patient age", "{0}", 3, null)]
    [InlineData("patients", "{0}", 3, null)]
    [InlineData("Mitarbeiter", "{0}", 3, null)]
    [InlineData("Kunden", "{0}", 3, null)]
    [InlineData("Kunden", "Huber {0}", 3, "it identifies a person or other subject")]
    [InlineData("Patienten-ID", "{0}", 3, "it identifies a person or other subject")]
    [InlineData("mrn", "{0}", 3, "it identifies a person or other subject")]
    [InlineData("phone", "66412{0}", 3, "it identifies a person or other subject")]
    public void Whose_a_row_is_is_not_learnt_from_though_each_has_several_rows(string column, string value, int rowsOfEach, string? reason)
    {
        string rows = string.Concat(Enumerable.Range(0, 40 * rowsOfEach).Select(i => $"{string.Format(CultureInfo.InvariantCulture, value, 3 + (i * 7 % 40))};no\n"));
        Assert.Equal(reason, Table.Open(_directory.Write("a.csv", $"{column};y\n{rows}"), new TableOptions()).Profile.Columns[0].PassedOver);
    }

    [Theory]
    [InlineData("Patient", "P007,P007,P008", true)]
    [InlineData("Nachname", "Huber,Huber,Huber", true)]
    [InlineData("Nachname", "Huber,Lee,Huber", true)]
    [InlineData("Nachname", "Kim,Lee,Kim", true)]
    [InlineData("Patient", "Anna Huber,Lee,Lee", true)]
    [InlineData("email", "a@abc.org,b@abc.org,a@abc.org", true)]
    [InlineData("subject", "maths,social science,maths", false)]
    [InlineData("telephone", "none,yes,none", false)]
    [InlineData("telephone", "landline,mobile,mobile", false)]
    public void Few_numbers_and_names_of_persons_stay_out_too(string column, string cells, bool isPassedOver) => Assert.Equal(
        isPassedOver ? "it identifies a person or other subject" : null, Table.Open(_directory.Write("a.csv", $"{column};y\n{cells.Replace(",", ";no\n", StringComparison.Ordinal)};yes\n"), new TableOptions()).Profile.Columns[0].PassedOver);

    [Theory]
    [InlineData("-,2.5,3.5,-")]
    [InlineData("-,2.5 EUR,3.5 EUR,0.0 EUR")]
    public void A_dash_of_accounts_is_0_where_somebody_says_so(string cells)
    {
        var options = new TableOptions { Label = "y", Spellings = [new Spelling("-", "0")] };
        string[] rows = [.. cells.Split(',').Select((cell, i) => $"{cell};{(i % 2 == 0 ? "no" : "yes")}")];
        Table table = Table.Open(_directory.Write("a.csv", $"x;y\n{string.Join('\n', rows)}\n"), options, isReadNext: true);

        Assert.Equal((0, 1.5), (table.Profile.Columns[0].Missing, table.Profile.Columns[0].Mean));
        Schema schema = SchemaFit.Of(table.Profile, options);
        Assert.Equal([0, 2.5f, 3.5f, 0], table.ReadRaw(schema).Examples.Features.ToArray());
        Assert.Equal([0, 2.5f, 3.5f, 0], table.ReadRaw(schema).Examples.Features.ToArray());
    }

    [Fact]
    public void An_empty_answer_beside_yes_is_no_only_where_somebody_says_so()
    {
        string path = _directory.Write("a.csv", "age;died\n30;yes\n31;\n32;yes\n");
        IReadOnlyList<string> Classes(TableOptions options) => SchemaFit.Of(Table.Open(path, options).Profile, options).Label.Classes;

        Assert.Contains("data.csv.spellings = { \"died\" { \"\" = no } }", Assert.Throws<MalformedInputException>(() => Classes(new TableOptions { Label = "died" })).Message, StringComparison.Ordinal);
        Assert.Equal(["no", "yes"], Classes(new TableOptions { Label = "died", Spellings = [new Spelling("", "no") { Column = "died" }] }));
    }

    [Fact]
    public void An_empty_cell_beside_crosses_means_no_also_in_a_table_without_a_cross()
    {
        var options = new TableOptions { Label = "y" };
        Schema schema = SchemaFit.Of(Table.Open(_directory.Write("a.csv", "smoker;age;y\nyes;30;no\nyes;31;yes\n;32;no\n"), options).Profile, options);

        Assert.Equal(["smoker=no", "smoker=yes", "age"], schema.FeatureNames);
        Assert.Equal([1, 1], Table.Open(_directory.Write("b.csv", "smoker;age;y\n;30;no\n;31;yes\n"), options).Read(schema).Examples.Features.ToArray().Chunk(3).Select(row => row[0]));
    }

    [Theory]
    [InlineData("Abel,Boll,Cole,Dorn,Eder,Fink", "every value is different", "every value is different")]
    [InlineData("1,2,3,4,5,6", "it is a row number", null)]
    public void Identifiers_are_no_features_unless_somebody_wants_them(string cells, string reason, string? reasonAsNumber)
    {
        Assert.Equal(reason, Profile(cells, new TableOptions()).PassedOver);
        Assert.Null(Profile(cells, new TableOptions { Categorical = ["X"] }).PassedOver);
        Assert.Equal(reasonAsNumber, Profile(cells, new TableOptions { Numeric = ["X"] }).PassedOver);
    }

    [Fact]
    public void A_word_far_down_among_numbers_is_named()
    {
        string cells = string.Join(',', Enumerable.Range(0, 5000).Select(i => i == 4321 ? "oops" : $"{i * 7 % 5003}.5"));

        Assert.StartsWith("line 4323: \"oops\" is not a number", Profile(cells, new TableOptions()).Doubt, StringComparison.Ordinal);
    }

    [Fact]
    public void Spellings_of_a_value_are_one_and_the_usual_one_is_shown()
    {
        ColumnProfile column = Profile("Blue eyes,blue_eyes,Blue eyes,brown, Brown,brown", new TableOptions());

        Assert.Equal([new CategoryCount("Blue eyes", 3), new CategoryCount("brown", 3)], column.Categories);
    }

    [Fact]
    public void Sites_may_say_which_of_their_words_mean_the_runs()
    {
        var options = new TableOptions { Spellings = [new Spelling("died", "dead"), new Spelling("x", "outcome") , new Spelling("survived", "alive") { Column = "outcome" }] };
        Table table = Open("died,survived,died,dead", options);

        Assert.Equal(["dead", "alive"], table.Profile.Columns[0].Categories.Select(category => category.Value).OrderByDescending(value => value));
        Assert.Equal("outcome", table.Profile.Columns[0].Name);
    }

    [Theory]
    [InlineData("\"1,234\",\"5,678\",\"2,345\",\"3,456\"", "line 2: \"1,234\" may have a thousands separator or a decimal separator. Set data.csv.decimal")]
    [InlineData("01/02/2024,03/04/2024,05/06/2024,07/08/2024", "line 2: \"01/02/2024\" may begin with the day or with the month. Set data.csv.dates")]
    [InlineData("1.5,2.5,3.5,4x", "line 5: \"4x\" is not a number, although most values in the column are")]
    [InlineData("12%,93%,15,88%", "line 4: \"15\" has no percent sign")]
    [InlineData("1,3,2,1e39", "line 5: \"1e39\" is outside the float32 range")]
    public void What_can_be_read_in_two_ways_is_refused_with_its_cell_and_setting(string cells, string expected) =>
        Assert.Contains(expected, Refusal(cells, new TableOptions()));

    [Fact]
    public void The_settings_that_the_refusals_name_decide()
    {
        Assert.Equal((1234 + 5678 + 2345 + 3456) / 4.0, Profile("\"1,234\",\"5,678\",\"2,345\",\"3,456\"", new TableOptions { Decimal = '.' }).Mean);
        Assert.Equal((1.234 + 5.678 + 2.345 + 3.456) / 4, Profile("\"1,234\",\"5,678\",\"2,345\",\"3,456\"", new TableOptions { Decimal = ',' }).Mean, 1e-12);
        Assert.Equal(new DateOnly(2024, 1, 2).DayNumber - new DateOnly(1970, 1, 1).DayNumber, Profile("01/02/2024,01/02/2024", new TableOptions { Dates = DateOrder.MonthFirst }).Mean);
        Assert.Equal(1, Profile("1.5,2.5,3.5,4x", new TableOptions { MissingWords = ["4x"] }).Missing);
        Assert.Equal(ColumnKind.Category, Profile("1.5,2.5,3.5,4x", new TableOptions { Categorical = ["x"] }).Kind);
    }

    [Fact]
    public void All_words_among_numbers_are_named_at_once_and_a_unit_bears_a_few_others()
    {
        string cells = string.Join(',', Enumerable.Range(0, 60).Select(i => i % 20 == 7 ? "broken" : i == 40 ? "oops" : $"{i * 7 % 61}.5 kg"));

        Assert.Contains("set data.csv.missing = [\"broken\", \"oops\"] if these stand for missing values", Profile(cells, new TableOptions()).Doubt, StringComparison.Ordinal);
        Assert.Equal((ColumnKind.Number, 4, null), Profile(cells, new TableOptions { MissingWords = ["broken", "oops"] }) is var column ? (column.Kind, (int)column.Missing, column.Doubt) : default);
    }

    [Fact]
    public void A_cross_says_yes_and_an_empty_cell_no()
    {
        var options = new TableOptions { Label = "y" };
        Table table = Table.Open(_directory.Write("ticks.csv", "diabetes,age,y\nX,30,x\n,61,\n,33,\nX,64,x\n"), options, isReadNext: true);
        Schema schema = SchemaFit.Of(table.Profile, options);

        Assert.Equal(["diabetes=no", "diabetes=yes", "age"], schema.FeatureNames);
        Assert.Equal([1, 0, 0, 1], table.Read(schema).Examples.Labels.ToArray());
        Assert.Equal([1, 0, 0, 1], table.ReadRaw(schema).Examples.Features.ToArray().Chunk(3).Select(row => row[1]));
    }

    [Fact]
    public void A_date_that_means_no_end_is_asked_about_as_the_file_writes_it_and_can_be_made_missing()
    {
        string cells = string.Join(',', Enumerable.Range(0, 30).Select(i => i % 3 == 0 ? "31.12.9999" : $"{1 + (i % 28)}.03.2024"));

        Assert.Contains("set data.csv.missing = [\"31.12.9999\"]", Profile(cells, new TableOptions()).Doubt);
        Assert.Equal(10, Profile(cells, new TableOptions { MissingWords = ["31.12.9999"] }).Missing);
    }

    [Theory]
    [InlineData("\"(2,5)\",\"3,5\",\"(1.234,50)\",\"0,5\"", -1233 / 4.0)]
    [InlineData("\"(1,234.50)\",\"$7.50\",\"($ 2.00)\",\"$(1.00)\"", -1230 / 4.0)]
    [InlineData("\"(50%)\",\"25%\",\"(75 %)\",\"20%\"", -0.2)]
    public void Numbers_in_brackets_are_negative(string cells, double mean)
    {
        TableProfile profile = Open(cells, new TableOptions()).Profile;

        Assert.Equal((ColumnKind.Number, mean), (profile.Columns[0].Kind, Math.Round(profile.Columns[0].Mean, 9)));
        Assert.Contains("numbers in brackets are negative: (12) is -12", profile.Notes);
    }

    [Theory]
    [InlineData("\"(3,4)\",\"(1,2)\",\"(3,4)\",\"(1,2)\",\"(0,0)\",\"(0,0)\"", ColumnKind.Category)]
    [InlineData("\"(3,412)\",\"(1,2)\",\"(3,412)\",\"(1,2)\"", ColumnKind.Category)]
    [InlineData("\"(3,4)\",\"(1,2)\",\"3,4\",\"(1,2)\"", ColumnKind.Number)]
    [InlineData("\"(3,40)\",\"(1.002,50)\",\"(3,40)\",\"(1,20)\"", ColumnKind.Number)]
    [InlineData("(3),(1),(3),(2)", ColumnKind.Number)]
    internal void Pairs_in_brackets_are_no_negative_numbers(string cells, ColumnKind kind) => Assert.Equal(kind, Profile(cells, new TableOptions()).Kind);

    [Theory]
    [InlineData("(-5),1,2,3.5,(+2),4")]
    [InlineData("(a),(b),(a),(b),(),(a)")]
    public void Other_texts_in_brackets_are_no_numbers(string cells) =>
        Assert.True(Profile(cells, new TableOptions()) is { Kind: ColumnKind.Category } or { Doubt: not null });

    [Theory]
    [InlineData("-200.0", "-200")]
    [InlineData("555", "555")]
    [InlineData("99", null)]
    [InlineData("0", null)]
    [InlineData("25000", null)]
    public void A_number_apart_from_all_others_that_comes_again_and_again_is_called_odd(string number, string? odd)
    {
        string cells = string.Join(',', Enumerable.Range(0, 200).Select(i => i % 20 == 3 ? number : $"{20 + (i * 7 % 79)}"));
        string[] notes = [.. Open(cells, new TableOptions()).Profile.Notes.Where(note => note.StartsWith("suspicious values", StringComparison.Ordinal))];

        Assert.Equal(odd is null ? [] : [$"suspicious values occur repeatedly and lie far from the rest of their column: x ({odd}). If they represent missing values, set data.csv.missing = [\"{odd}\"]"], notes);
        Assert.DoesNotContain(Open(cells, new TableOptions { MissingWords = [number] }).Profile.Notes, note => note.StartsWith("suspicious values", StringComparison.Ordinal));
    }

    [Fact]
    public void The_advice_on_a_marker_names_other_columns_in_which_it_is_an_ordinary_value()
    {
        string rows = string.Concat(Enumerable.Range(0, 200).Select(i => $"{(i % 20 == 3 ? 555 : i % 70)},{500 + i}\n"));

        IReadOnlyList<string> notes = Table.Open(_directory.Write("two.csv", $"age,price\n{rows}"), new()).Profile.Notes;

        Assert.Contains("also to \"price\"", Assert.Single(notes), StringComparison.Ordinal);
    }

    [Fact]
    public void One_cell_tells_how_the_whole_column_is_read()
    {
        Assert.Equal((1234 + 5678.5) / 2, Profile("\"1.234\",\"5.678,5\"", new TableOptions()).Mean);
        Assert.Equal((1234 + 5678.5) / 2, Profile("\"1,234\",\"5,678.5\"", new TableOptions()).Mean);
        Assert.Equal(new DateOnly(2024, 1, 2).DayNumber, Profile("01/02/2024,01/31/2024,01/02/2024", new TableOptions()).Quantiles[0] + new DateOnly(1970, 1, 1).DayNumber);
    }

    [Theory]
    [InlineData("a,b,none,a,b,none")]
    [InlineData("2,4,more,2,4,more")]
    [InlineData("02139,10115,K1A,02139")]
    [InlineData("X,,,X,")]
    [InlineData("3 kg,4.5 kg,,7 kg")]
    [InlineData("01/02/2024,01/31/2024,01/02/2024")]
    [InlineData("3.1,2.2,5.4,4.5,unknown,1.5")]
    public void A_long_table_is_read_like_its_first_rows_and_only_once(string cells)
    {
        const int Few = 20, Many = 20_000;
        string Repeat(int times) => string.Join(',', Enumerable.Repeat(cells, times));
        List<WatchedStream> streams = [];
        Stream Watch(string path)
        {
            streams.Add(new WatchedStream(File.ReadAllBytes(path)));
            return streams[^1];
        }

        ColumnProfile few = Profile(Repeat(Few), new TableOptions());
        ColumnProfile many = Profile(Repeat(Many), new TableOptions { OpenFile = Watch });

        Assert.Equal(
            (few.Kind, few.Unit, few.IsTicked, few.Doubt, few.Present * (Many / Few), few.Missing * (Many / Few)),
            (many.Kind, many.Unit, many.IsTicked, many.Doubt, many.Present, many.Missing));
        Assert.Equal(few.Mean, many.Mean, 1e-6);
        Assert.Equal(few.Categories.Select(level => level.Value), many.Categories.Select(level => level.Value));

        // A unit, ticks or an order of days needs one more pass, because it changes what each cell means.
        int passes = many is { Kind: ColumnKind.Category } or { Kind: ColumnKind.Number, Unit: null } ? 1 : 2;
        Assert.InRange(streams.Count(stream => stream.HasEnded), 1, passes);
    }

    private ColumnProfile Profile(string cells, TableOptions options) => Open(cells, options).Profile.Columns[0];

    private string Refusal(string cells, TableOptions options) =>
        Assert.Throws<MalformedInputException>(() => SchemaFit.Of(Open(cells, options).Profile, options with { Label = "y" })).Message;

    /// <summary>A table whose first column has these cells.</summary>
    private Table Open(string cells, TableOptions options)
    {
        string text = "x;y\n" + string.Concat(Split(cells).Select((cell, row) => $"{cell};{"pq"[row % 2]}\n"));
        return Table.Open(_directory.Write("a.csv", text), options with { Label = "y", Delimiter = ';' });
    }

    private static string[] Split(string cells) => cells.StartsWith('"') ? [.. cells.Trim('"').Split("\",\"")] : cells.Split(',');

    private sealed class WatchedStream(byte[] contents) : MemoryStream(contents)
    {
        public bool HasEnded { get; private set; }

        protected override void Dispose(bool disposing)
        {
            HasEnded |= CanSeek && Position == Length;
            base.Dispose(disposing);
        }
    }
}
