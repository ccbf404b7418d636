using FedActors.Core;
using FedActors.Data.Schemas;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Columns;
using FedActors.Data.Tables.Options;
using FedActors.Data.Tables.Scanning;
using FedActors.Learning.Tables;
using FedActors.Learning.Tests.Datasets;

namespace FedActors.Learning.Tests.Tables;

/// <summary>Tests small realistic files against their expected features and classes.</summary>
public sealed class FoundTableTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("a decimal comma", "temp,y\n\"36,5\",no\n\"39,1\",yes\n\"36,7\",no\n\"38,9\",yes\n", "temp")]
    [InlineData("a limit first", "crp,y\n<0.5,no\n12.1,yes\n0.7,no\n15.2,yes\n", "crp")]
    [InlineData("a dash first", "bmi,y\n-,no\n31.2,yes\n22.0,no\n33.4,yes\n", "bmi")]
    [InlineData("None first", "dose,y\nNone,no\n31.2,yes\n0.0,no\n33.4,yes\n", "dose")]
    [InlineData("percent", "load,y\n12%,no\n93%,yes\n15%,no\n88%,yes\n", "load")]
    [InlineData("a unit", "temp,y\n36.5 °C,no\n39.1 °C,yes\n36.7 °C,no\n38.9 °C,yes\n", "temp")]
    [InlineData("two units", "dose,y\n500 mg,no\n1 g,yes\n500 mg,no\n1 g,yes\n250 mg,no\n", "dose=1 g,dose=250 mg,dose=500 mg")]
    [InlineData("a space in the label", "age,y\n30,no\n61,yes\n33,no\n64,yes \n", "age")]
    [InlineData("names", "name,age,y\n\"Abel, Ann\",30,no\n\"Boll, Bo\",61,yes\n\"Cole, Cy\",33,no\n\"Dorn, Di\",64,yes\n", "age")]
    [InlineData("dates", "visited,age,y\n2024-01-03,30,no\n2024-01-10,61,yes\n2024-02-03,33,no\n", "visited,age")]
    [InlineData("question marks", "age,job,y\n30,clerk,no\n61,?,yes\n33,nurse,no\n?,clerk,yes\n", "age,job=clerk,job=nurse")]
    [InlineData("empty cells", "age,job,y\n30,clerk,no\n61,,yes\n33,nurse,no\n,clerk,yes\n", "age,job=clerk,job=nurse")]
    [InlineData("a delimiter behind the last name", "age,y,\n30,no\n61,yes\n33,no\n64,yes\n", "age")]
    [InlineData("a protected number", "plz,age,y\n=\"01067\",'30,no\n=\"01067\",'61,yes\n=\"80331\",'33,no\n=\"80331\",'64,yes\n", "plz=01067,plz=80331,age")]
    [InlineData("a currency behind each amount", "price,unit,fee,unit,y\n12,EUR,1,EUR,no\n17,EUR,2,EUR,yes\n13,EUR,2,EUR,no\n", "price,fee")]
    [InlineData("psql", " age | y \n-----+-----\n  30 | no\n  61 | yes\n  33 | no\n(3 rows)\n", "age")]
    [InlineData("SAP", "-----------\n|Age|Art|y  |\n-----------\n| 30|A  |no |\n| 61|B  |yes|\n| 33|A  |no |\n-----------\n", "Age,Art=A,Art=B")]
    [InlineData("groups of columns", ",Vitals,,Blood,,\nward,pulse,value,crp,value,y\na,70,1.5,9,2,no\nb,90,1.7,50,3,yes\na,75,1.6,8,2,no\n", "ward=a,ward=b,pulse,Vitals value,crp,Blood value")]
    [InlineData("names that differ in capitals", "max.x,Max.x,y\n1,5,no\n2,7,yes\n3,9,no\n", "max.x (2),Max.x")]
    public void Columns_become_the_features_that_they_mean(string what, string text, string features)
    {
        var options = new TableOptions { Label = "y" };
        Table table = Table.Open(_directory.Write($"{what}.csv", text), options);
        Schema schema = SchemaFit.Of(table.Profile, options);

        Assert.Equal(features.Split(','), schema.FeatureNames);
        Assert.Equal(["no", "yes"], schema.Label.Classes);
        Assert.Equal(table.Profile.Rows, table.Read(schema).Examples.Count);
    }

    [Theory]
    [InlineData("30,36.5,no\n61,39.1,yes\n33,36.7,no\n", "the file seems to have no header line, so its columns are called c1 to c3")]
    [InlineData("age,temp\n30,36.5\n", "there is no column \"sick\"; the file has \"age\", \"temp\"")]
    [InlineData("age,sikc\n30,no\n31,yes\n", "Did you mean \"sikc\"?")]
    [InlineData("temp,sick\n36,5,no\n39,1,yes\n", "Quote fields that contain the delimiter")]
    [InlineData("a,b,a\n1,2,3\n", "line 1: columns 1 and 3 are both named \"a\"")]
    [InlineData("a,sick\n1,no\n2,yes,3\n4,no\n", "line 3: the row has 3 fields; the header has 2")]
    [InlineData("a,sick\n1,\"no\n2,yes\n", "a quote that opens here is never closed")]
    [InlineData("a,sick\n", "the file has a header but no rows")]
    [InlineData("", "the file is empty")]
    [InlineData("<html><table><tr><td>1</td></tr></table></html>", "this is a web page. Save the table as CSV")]
    [InlineData("[\n {\"a\": 1, \"sick\": 0}]", "this is JSON")]
    public void What_cannot_be_read_is_refused_with_place_and_fix(string text, string expected)
    {
        string path = _directory.Write("a.csv", text);
        var options = new TableOptions { Label = "sick" };
        var refusal = Assert.Throws<MalformedInputException>(() => SchemaFit.Of(Table.Open(path, options).Profile, options));

        Assert.Equal(path, refusal.Origin);
        Assert.Contains(expected, refusal.Message);
    }

    [Theory]
    [InlineData("location_id", true)]
    [InlineData("zip", true)]
    [InlineData("weight", false)]
    public void A_word_among_numbers_is_one_more_code_only_where_the_column_is_named_for_codes(string column, bool areCodes)
    {
        // Thirty numeric location codes with two patients each, and one location with a name.
        string[] rows = [.. Enumerable.Range(0, 60).Select(i => $"{100 + (i % 30)},{(i % 2 == 0 ? "no" : "yes")}"), "NUH,no"];
        var options = new TableOptions { Label = "y" };
        TableProfile profile = Table.Open(_directory.Write("places.csv", $"{column},y\n{string.Join('\n', rows)}\n"), options).Profile;

        Assert.Equal((areCodes ? ColumnKind.Category : ColumnKind.Number, areCodes), (profile.Columns[0].Kind, profile.Columns[0].Doubt is null));
    }

    [Fact]
    public void Fields_with_spaces_between_and_one_tab_are_fields()
    {
        string text = string.Concat(Enumerable.Range(0, 40).Select(i => $"{18 + (i % 9)}.0   {4 + (i % 3)}   {300 + i}.0      {3000 + (i * 7)}.\t\"car {i % 5}\"\n"));
        Assert.Equal(["c1", "c2", "c3", "c4", "c5"], Table.Open(_directory.Write("cars.data", text), new TableOptions { Label = "c2" }).Profile.Columns.Select(column => column.Name));
    }

    [Fact]
    public void Prices_are_no_classes_and_numbers_of_customers_no_measurement()
    {
        string text = "kundennr,age,price\n" + string.Concat(Enumerable.Range(0, 200).Select(i => $"{100_000 + (i * 7919 % 800_000)},{20 + (i % 60)},{i * 37 % 199}.5\n"));
        var options = new TableOptions { Label = "price" };
        TableProfile profile = Table.Open(_directory.Write("prices.csv", text), options).Profile;

        Assert.Contains("data.csv.regression = true", Assert.Throws<MalformedInputException>(() => SchemaFit.Of(profile, options)).Message, StringComparison.Ordinal);
        Assert.Equal(["age"], SchemaFit.Of(Table.Open(_directory.File("prices.csv"), options with { IsRegression = true }).Profile, options with { IsRegression = true }).FeatureNames);
    }

    [Theory]
    [InlineData(null, 0.95f)]
    [InlineData("%", 95f)]
    public void Percentages_are_shares_unless_the_run_has_numbers_without_the_sign(string? unit, float expected)
    {
        var schema = new Schema { Columns = [new SchemaColumn("spo2", ColumnKind.Number) { Unit = unit }], Label = new SchemaLabel("y") { Classes = ["no", "yes"] } };
        string path = _directory.Write("a.csv", "spo2,y\n95%,no\n95 %,yes\n");
        foreach (bool isKept in new[] { true, false })
        {
            Table table = Table.Open(path, new TableOptions { Label = "y" }, isKept);
            Assert.Equal([expected, expected], table.Read(schema).Examples.Features.ToArray());
            Assert.Equal(expected, (float)table.ProfileBy(schema).Columns[0].Mean);
        }
    }

    [Fact]
    public void A_ward_that_no_other_site_has_counts_as_missing_and_is_said()
    {
        var options = new TableOptions { Label = "y" };
        Schema schema = SchemaFit.Of(Table.Open(_directory.Write("a.csv", "ward,y\nicu,no\nicu,yes\nsurgery,no\n"), options).Profile, options);
        TableRows rows = Table.Open(_directory.Write("b.csv", "ward,y\nmaternity,no\nsurgery,yes\n"), options).Read(schema);

        Assert.Equal([1, 0, 0, 1], rows.Examples.Features.ToArray());
        Assert.Contains(rows.Notes, note => note.Contains("maternity", StringComparison.Ordinal));
    }

    [Fact]
    public void Missing_values_are_filled_dropped_or_refused_as_the_setting_says()
    {
        string path = _directory.Write("a.csv", "age,y\n30,no\n?,yes\n33,no\n39,yes\n31,?\n");
        TableRows Read(MissingValues missing)
        {
            var options = new TableOptions { Label = "y", MissingValues = missing };
            Table table = Table.Open(path, options);
            return table.Read(SchemaFit.Of(table.Profile, options));
        }

        Assert.Equal((4, 1, 1), (Read(MissingValues.Fill).Examples.Count, Read(MissingValues.Fill).Filled, Read(MissingValues.Fill).Unlabelled));
        Assert.Equal((3, 1), (Read(MissingValues.Drop).Examples.Count, Read(MissingValues.Drop).Dropped));
        Assert.Contains("line 3: column \"age\": the value is missing (found \"?\")", Assert.Throws<MalformedInputException>(() => Read(MissingValues.Refuse)).Message);
    }

    [Theory]
    [InlineData("age,bmi,y\n30,21,no\n-999,22,yes\n33,-999.0,no\n39,31,yes\nNA,\"-999,00\",no\n")]
    [InlineData("age;bmi;y\n30,5;21;no\n-999;22;yes\n33;-999,0;no\n39;31;yes\n-;NA;no\n")]
    [InlineData("age,bmi,y\n30 a,21,no\n-999 a,22,yes\n33 a,-999.0,no\n39 a,31,yes\n-999,?,no\n")]
    public void A_number_that_somebody_names_as_missing_is_missing_beside_the_usual_words(string text)
    {
        var options = new TableOptions { Label = "y", MissingWords = ["-999"] };
        Table table = Table.Open(_directory.Write("a.csv", text), options, isReadNext: true);
        Schema schema = SchemaFit.Of(table.Profile, options);
        float[] kept = table.Read(schema).Examples.Features.ToArray(), read = table.Read(schema).Examples.Features.ToArray();

        Assert.Equal([2, 2], table.Profile.Columns.Take(2).Select(column => column.Missing));
        Assert.Equal(74 / 3.0, table.Profile.Columns[1].Mean, 1e-9);
        Assert.Equal(read, kept);
        Assert.Equal(0, kept[2], 1e-6);
    }

    [Fact]
    public void A_named_number_is_no_category_either_and_the_empty_text_leaves_only_ones_own_words()
    {
        string path = _directory.Write("a.csv", "land,y\nNA,no\nDE,yes\n-9,no\nNA,yes\n-9.0,no\nDE,no\n");
        ColumnProfile Land(params string[] missing) => Table.Open(path, new TableOptions { Label = "y", Categorical = ["land"], MissingWords = missing }).Profile.Columns[0];

        Assert.Equal((4, "DE"), (Land("-9").Missing, string.Join(' ', Land("-9").Categories.Select(category => category.Value))));
        Assert.Equal((2, "DE NA"), (Land("-9", "").Missing, string.Join(' ', Land("-9", "").Categories.Select(category => category.Value))));
    }

    [Theory]
    [InlineData("id,age,y\n1,30,no\n2,61,yes\n3,33,no\nTotal,124,\n", 3)]
    [InlineData("id,age,y\n1,30,no\n2,61,yes\n3,33,no\nSumme:,124,3\nMittelwert,41.3,\n\n", 3)]
    [InlineData("land,age,y\nDE,30,no\nFR,61,yes\nDE,33,no\nGESAMT,124,no\n", 3)]
    [InlineData("id,name,age,y\n1,Ann,30,no\n2,Bo,61,yes\n3,Cy,33,no\n,Somme,124,\n", 3)]
    [InlineData("id,age,y\n1,30,no\n2,61,yes\n3,33,no\nTotal,124\n", 3)]
    [InlineData("id;age;y\n1;30;no\n2;61;yes\n3;33;no\n\nSumme\nMittelwert;41,3\n", 3)]
    [InlineData("part,age,y\ntotal,30,no\nleft,61,yes\nleft,33,no\ntotal,12,no\n", 4)]
    [InlineData("y,age\nno,30\nyes,61\nno,33\nmean,41\n", 4)]
    public void Rows_at_the_end_that_sum_up_the_others_are_left_out_and_that_is_said(string text, int rows)
    {
        var options = new TableOptions { Label = "y" };
        Table table = Table.Open(_directory.Write("a.csv", text), options, isReadNext: true);
        Schema schema = SchemaFit.Of(table.Profile, options);

        Assert.Equal((rows, rows, rows), (table.Profile.Rows, table.Read(schema).Examples.Count, table.Read(schema).Examples.Count));
        Assert.Equal(rows == 3, table.Profile.Notes.Any(note =>
            note.Contains("is a total", StringComparison.Ordinal) || note.Contains("are totals", StringComparison.Ordinal)));
        Assert.Equal(61, table.Profile.Find("age")!.Quantiles[^1]);
    }

    [Fact]
    public void A_last_row_whose_numbers_are_the_sums_of_the_others_is_left_out_whatever_it_begins_with()
    {
        string rows = string.Concat(Enumerable.Range(1, 40).Select(i => $"a;{i}00,5;{i % 7};{i % 2}\n"));
        TableProfile Read(string last) => Table.Open(_directory.Write("a.csv", $"art;amount;pieces;y\n{rows}{last}"), new TableOptions { Label = "y" }).Profile;

        Assert.Equal((40, 2050.5), (Read("*;82020,0;120;\n").Rows, Read("*;82020,0;120;\n").Find("amount")!.Mean));
        Assert.EndsWith("its amount is the sum of the rows above", Assert.Single(Read("*;82020,0;120;\n").Decisions).Evidence);
        Assert.Equal(41, Read("b;82020,0;3;1\n").Rows);
    }

    [Theory]
    [InlineData(3, -1, 1, 200)]
    [InlineData(30, -1, 1, 50)]
    [InlineData(30, -3, 3, 50)]
    [InlineData(30, 0, 9, 20)]
    [InlineData(3000, -20, 20, 3)]
    public void A_data_row_that_equals_some_column_sums_by_chance_is_kept_and_a_row_of_sums_is_not(int columns, int least, int most, int tables)
    {
        const int Rows = 60;
        var random = new Random(columns + most);
        string header = string.Join(',', Enumerable.Range(0, columns).Select(column => $"x{column}")) + ",amount,y\n";
        for (int table = 0; table < tables; table++)
        {
            int[][] rows = [.. Enumerable.Range(0, Rows).Select(_ => Enumerable.Range(0, columns).Select(_ => random.Next(least, most + 1)).Append(random.Next(1, 50)).ToArray())];
            string text = header + string.Concat(rows.Select((row, i) => $"{string.Join(',', row)},{i % 2}\n"));
            string sums = string.Join(',', Enumerable.Range(0, columns + 1).Select(column => rows.Sum(row => row[column])));

            Assert.Equal((Rows, Rows), (RowsOf(text), RowsOf($"{text}{sums},\n")));
        }

        long RowsOf(string text) => Table.Open(_directory.Write("a.csv", text), new TableOptions { Label = "y" }).Profile.Rows;
    }

    [Fact]
    public void A_row_of_sums_is_skipped_although_most_columns_are_sparse()
    {
        int[][] rows = [.. Enumerable.Range(0, 30).Select(row => (int[])[20 + row, 7 * row, .. Enumerable.Range(0, 40).Select(flag => row % 10 == flag ? 1 : 0)])];
        string text = $"age,cost,{string.Join(',', Enumerable.Range(0, 40).Select(flag => $"f{flag}"))},y\n"
            + string.Concat(rows.Select((row, i) => $"{string.Join(',', row)},{i % 2}\n"))
            + string.Join(',', Enumerable.Range(0, 42).Select(column => rows.Sum(row => row[column]))) + ",\n";

        Assert.Equal(30, Table.Open(_directory.Write("a.csv", text), new TableOptions { Label = "y" }).Profile.Rows);
    }

    [Fact]
    public void A_doubling_series_keeps_its_last_rows()
    {
        string text = "n,bytes,y\n" + string.Concat(Enumerable.Range(0, 25).Select(k => $"{1 << k},{8 << k},{k % 2}\n"));

        Assert.Equal(25, Table.Open(_directory.Write("a.csv", text), new TableOptions { Label = "y" }).Profile.Rows);
    }

    [Theory]
    [InlineData("country,gdp,y\nDJI,3,a\nETH,126,b\nKEN,113,a\nSOM,10,b\n", "y", 4)]
    [InlineData("land,gdp,y\nDJI,3,a\nETH,126,b\nKEN,113,a\nSom,242,\n", "y", 3)]
    [InlineData("0,1,2\n1,0,0\n0,1,2\n2,2,1\n0,1,2\n", "2", 4)]
    public void A_data_row_that_resembles_a_total_or_the_header_is_kept(string text, string label, int rows) =>
        Assert.Equal(rows, Table.Open(_directory.Write("a.csv", text), new TableOptions { Label = label, HasHeader = true }).Profile.Rows);

    [Theory]
    [InlineData("account_balance", "age", false)]
    [InlineData("Invoice Amount", "age", false)]
    [InlineData("number_of_steps", "age", false)]
    [InlineData("num_reads", "age", false)]
    [InlineData("FLUID", "age", false)]
    [InlineData("AMOUNT_PAID", "age", false)]
    [InlineData("orderID", "age", true)]
    [InlineData("ORDER_ID", "age", true)]
    [InlineData("X", "Y", false)]
    [InlineData("X", "age", true)]
    [InlineData("account_no", "age", true)]
    [InlineData("num_contrat", "age", true)]
    [InlineData("invoice", "age", true)]
    public void Distinct_integers_are_skipped_only_if_the_name_suggests_an_identifier(string name, string next, bool isSkipped)
    {
        string text = $"{name},{next},class\n" + string.Concat(Enumerable.Range(0, 30).Select(i => $"{1000 + (137 * i)},{i % 11},{i % 2}\n"));

        TableProfile profile = Table.Open(_directory.Write("a.csv", text), new TableOptions { Label = "class" }).Profile;

        Assert.Equal(isSkipped, profile.Find(name)!.PassedOver is not null);
    }

    [Theory]
    [InlineData("time,temp,speed,y\n-,°C,rpm,-\n1.5,30,900,ok\n2.5,61,910,nok\n2.7,33,905,ok\n", 3)]
    [InlineData("time;temp;speed;y\ns;°C;rpm;\n1,5;30;900;ok\n2,5;61;910;nok\n2,7;33;905;ok\n", 3)]
    [InlineData("time,temp,speed,y\n-,-,$,-\n1.5,30,900,ok\n2.5,61,910,nok\n2.7,33,905,ok\n", 3)]
    [InlineData("time,temp,speed,y\n1.1,unknown,x,ok\n1.5,30,900,ok\n2.5,61,910,nok\n2.7,33,905,ok\n", 4)]
    [InlineData("part,temp,speed,y\na,NA,NA,ok\nb,30,900,ok\na,61,910,nok\nb,33,905,ok\n", 4)]
    public void A_row_of_units_below_the_names_is_no_row(string text, int rows)
    {
        Table table = Table.Open(_directory.Write("a.csv", text), new TableOptions { Label = "y" });
        Assert.Equal((rows, rows == 3), (table.Profile.Rows, table.Profile.Notes.Contains("line 2 contains units and is skipped")));
        Assert.Equal(rows, table.Read(SchemaFit.Of(table.Profile, table.Options)).Examples.Count);
    }

    [Theory]
    [InlineData("id,age,y\n1,30,no\n2,61,yes\n3,33,no\n\n(3 rows affected)\n", "the last row (\"(3 rows affected)\") is a remark and is skipped")]
    [InlineData("id;age;y\n1;30;no\n2;61;yes\n3;33;no\nSumme;124;\n__________\nStand: 1.2.2024;;\n", "the last rows (\"Summe\", \"Stand: 1.2.2024\") are remarks or totals and are skipped")]
    public void Remarks_below_a_table_are_no_rows(string text, string note)
    {
        TableProfile profile = Table.Open(_directory.Write("a.csv", text), new TableOptions { Label = "y" }).Profile;
        Assert.Equal((3, 61), (profile.Rows, profile.Find("age")!.Quantiles[^1]));
        Assert.Contains(note, profile.Decisions.Select(decision => decision.Action));
    }

    [Theory]
    [InlineData("AGE WARD Y\n---- ---- ---\n", " ", "\n\n16 rows selected.\n")]
    [InlineData("AGE WARD Y\n---- ---- ---\n", " ", "\n\n(16 rows affected)\n")]
    [InlineData("age ward y\n", " ", "\n16 rows selected (0.2 seconds)\n")]
    [InlineData("The SAS System  09:12 Monday\n\n age ward y\n", " ", "\n")]
    [InlineData("age,ward,y\n", ",", "\nGenerated on Monday, June 3, 2024\n")]
    [InlineData("age,ward,y\n", ",", "\n© Acme Bank, Inc.\n")]
    [InlineData("age,ward,y\n", ",", "\n© Acme Bank, Inc., All rights reserved\n")]
    [InlineData("age;ward;y\n", ";", "\n\n;Anzahl;16\n")]
    [InlineData("age,ward,y\n", ",", "\nage,ward,y\n30,icu,no\n")]
    [InlineData("age,ward,y\n", ",", "\n\u001A")]
    public void Lines_of_text_around_rows_are_none_into_however_many_fields_they_fall(string above, string delimiter, string below)
    {
        string[] rows = ["30 icu no", "61 er yes", "33 icu no", "64 er yes", "35 er no", "70 icu yes", "36 icu no", "71 er yes"];
        TableProfile profile = Table.Open(_directory.Write("a.csv", above + string.Join('\n', rows.Concat(rows)).Replace(" ", delimiter, StringComparison.Ordinal) + below), new TableOptions { Label = "y" }).Profile;

        Assert.Equal((below.Contains("30,icu", StringComparison.Ordinal) ? 17 : 16, 71), (profile.Rows, profile.Find("age")!.Quantiles[^1]));
        Assert.Equal(["no", "yes"], profile.Find("y")!.Categories.Select(category => category.Value));
    }

    [Fact]
    public void A_row_of_a_few_with_a_mistake_is_a_row() =>
        Assert.Equal(4, Table.Open(_directory.Write("a.csv", "ward,age\nMain ward,30\nWard two,31\nWard three,35\nWard four,very old\n"), new TableOptions()).Profile.Rows);

    [Theory]
    [InlineData("\n8,rehab,no\n")]
    [InlineData("\n\n72,rehab,unclear\n")]
    [InlineData("\n,rehab,\n")]
    public void A_last_row_with_a_word_of_its_own_is_a_row(string last)
    {
        string rows = string.Join('\n', Enumerable.Range(0, 8).Select(i => $"{30 + (i * 7 % 11)},{(i % 2 == 0 ? "icu" : "er")},{(i % 3 == 0 ? "no" : "yes")}"));
        Assert.Equal(9, Table.Open(_directory.Write("a.csv", $"age,ward,y\n{rows}{last}"), new TableOptions { Label = "y" }).Profile.Rows);
    }

    [Theory]
    [InlineData("id,age,y\n1,30,no\n2,61,yes\n3,33\n")]
    [InlineData("name,age,y\nAnn A,30,no\nBo B,61,yes\nAnn Co\nDi D,33,no\n")]
    [InlineData("part,age,y\ntotal,30,no\ntotal,124\ntotal,61,yes\n")]
    public void A_row_that_lacks_fields_is_refused_where_it_is_no_remark_at_the_end(string text) =>
        Assert.Contains("the header has 3", Assert.Throws<MalformedInputException>(() => Table.Open(_directory.Write("a.csv", text), new TableOptions())).Message, StringComparison.Ordinal);

    [Fact]
    public void Words_with_accents_of_their_own_as_Macs_write_them_are_the_same_words()
    {
        string joined = "Gr\u00F6\u00DFe;Ort;y\n1,5;Huế;sch\u00E4dlich\n2,5;서울;gut\n3,5;がん;sch\u00E4dlich\n3,7;Huế;gut\n1,7;서울;gut\n1,9;がん;gut\n";
        string apart = "Gro\u0308\u00DFe;Ort;y\n1,5;Hue\u0302\u0301;scha\u0308dlich\n2,5;\u1109\u1165\u110B\u116E\u11AF;gut\n3,5;か\u3099ん;sch\u00E4dlich\n3,7;Huế;gut\n1,7;서울;gut\n1,9;がん;gut\n";
        var options = new TableOptions { Label = "y" };
        Table one = Table.Open(_directory.Write("a.csv", joined), options), other = Table.Open(_directory.Write("b.csv", apart), options);
        Schema schema = SchemaFit.Of(one.Profile, options);

        Assert.Equal(["Gr\u00F6\u00DFe", "Ort=Huế", "Ort=がん", "Ort=서울"], schema.FeatureNames);
        Assert.Equal(schema.FeatureNames, SchemaFit.Of(other.Profile, options).FeatureNames);
        Assert.Equal(["gut", "sch\u00E4dlich"], SchemaFit.Of(other.Profile, options).Label.Classes);
        Assert.Equal(one.Read(schema).Examples.Features.ToArray(), other.Read(schema).Examples.Features.ToArray());
    }
}
