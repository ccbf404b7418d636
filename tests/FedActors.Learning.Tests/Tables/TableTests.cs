using System.IO.Compression;
using System.Text;
using FedActors.Core;
using FedActors.Core.Randomness;
using FedActors.Data.Schemas;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Options;
using FedActors.Data.Tables.Scanning;
using FedActors.Learning.Tests.Datasets;

namespace FedActors.Learning.Tests.Tables;

public sealed class TableTests : IDisposable
{
    private const string Plain = "age,temp,ward,sick\n30,36.5,a,no\n61,39.1,b,yes\n33,36.7,a,no\n64,38.9,c,yes\n";

    private readonly TemporaryDirectory _directory = new();

    public static TheoryData<string, string> SameTable => new()
    {
        { "semicolons and decimal commas", "age;temp;ward;sick\n30;36,5;a;no\n61;39,1;b;yes\n33;36,7;a;no\n64;38,9;c;yes\n" },
        { "tabs", Plain.Replace(',', '\t') },
        { "bars", Plain.Replace(',', '|') },
        { "spaces", Plain.Replace(",", "  ", StringComparison.Ordinal) },
        { "carriage returns and line feeds", Plain.Replace("\n", "\r\n", StringComparison.Ordinal) },
        { "carriage returns", Plain.Replace('\n', '\r') },
        { "no line end at the end", Plain.TrimEnd() },
        { "a byte-order mark", "\uFEFF" + Plain },
        { "quoted fields", "\"age\",\"temp\",\"ward\",\"sick\"\n\"30\",\"36,5\",\"a\",\"no\"\n\"61\",\"39,1\",\"b\",\"yes\"\n\"33\",\"36,7\",\"a\",\"no\"\n\"64\",\"38,9\",\"c\",\"yes\"\n" },
        { "spaces around values", " age , temp,ward ,sick\n30 ,36.5, a,no \n 61,39.1,b, yes\n33,36.7,a,no\n64,38.9,\" c\",yes\n" },
        { "spaces before quotes", "age, \"temp\", \"ward\", \"sick\"\n30, \"36.5\", \"a\", \"no\"\n61, 39.1, \"b\", \"yes\"\n33, 36.7, \"a\", \"no\"\n64, 38.9, \"c\", \"yes\"\n" },
        { "empty lines", $"\n{Plain.Replace("\n33", "\n\n  \n33", StringComparison.Ordinal)}\n,,,\n" },
        { "a line for Excel", "sep=;\n" + Plain.Replace(',', ';') },
        { "titles above the names", "Patients of ward 3\nprinted on Monday,,,\n\n" + Plain },
        { "an index from pandas", ",age,temp,ward,sick\n0,30,36.5,a,no\n1,61,39.1,b,yes\n2,33,36.7,a,no\n3,64,38.9,c,yes\n" },
        { "row names from R", "\"age\",\"temp\",\"ward\",\"sick\"\n\"1\",30,36.5,\"a\",\"no\"\n\"2\",61,39.1,\"b\",\"yes\"\n\"3\",33,36.7,\"a\",\"no\"\n\"4\",64,38.9,\"c\",\"yes\"\n" },
        { "an empty last column", Plain.Replace("\n", ",\n", StringComparison.Ordinal) },
        { "capitals", "Age,TEMP,Ward,Sick\n30,36.5,a,No\n61,39.1,b,Yes\n33,36.7,a,no\n64,38.9,c,yes\n" },
    };

    public void Dispose() => _directory.Dispose();

    [Theory]
    [MemberData(nameof(SameTable))]
    public void Files_as_people_write_them_give_the_examples_of_the_plain_one(string name, string text) =>
        AssertSame(_directory.Write($"{name.Replace(' ', '-')}.csv", text));

    [Theory]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public void A_wide_encoding_needs_its_mark_or_the_setting(string name)
    {
        Encoding encoding = Encoding.GetEncoding(name);
        AssertSame(_directory.Write("marked.csv", [.. encoding.GetPreamble(), .. encoding.GetBytes(Plain)]));
        string bare = _directory.Write("bare.csv", encoding.GetBytes(Plain));

        Assert.Equal("age", Table.Open(bare, new TableOptions { Encoding = name }).Profile.Columns[0].Name);
        Assert.Contains(
            "line 1 has zero bytes", Assert.Throws<MalformedInputException>(() => Table.Open(bare, new TableOptions())).Message);
    }

    [Fact]
    public void Compressed_files_are_read()
    {
        string path = _directory.File("a.csv.gz");
        using (var zip = new GZipStream(File.Create(path), CompressionLevel.Fastest))
        {
            zip.Write(Encoding.UTF8.GetBytes(Plain));
        }

        AssertSame(path);
    }

    [Fact]
    public void A_schema_reads_columns_by_name_in_any_order_and_passes_over_others()
    {
        Schema schema = SchemaFit.Of(Table.Open(_directory.Write("a.csv", Plain), new TableOptions { Label = "sick" }).Profile, new TableOptions { Label = "sick" });
        Table other = Table.Open(_directory.Write("b.csv", "SICK;extra;Ward ;Temp;_;age\n1;9;c;38,9;;64\n0;8;A;36,5;;30\n"), new TableOptions { Label = "sick" });

        float[] expected = Read(_directory.File("a.csv")).Examples.Features.ToArray();
        TableRows rows = other.Read(schema);

        Assert.Equal([.. expected[15..], .. expected[..5]], rows.Examples.Features.ToArray());
        Assert.Equal([1, 0], rows.Examples.Labels.ToArray());
        Assert.Equal([2, 3], rows.Lines);
    }

    [Theory]
    [InlineData("no", "yes")]
    [InlineData("Nein", "Ja")]
    [InlineData("0", "1")]
    public void Classes_that_a_person_writes_as_no_and_yes_are_those_of_files_with_other_words(string no, string yes)
    {
        Schema written = SchemaJson.Read($$"""{"label":"sick","classes":["{{no}}","{{yes}}"],"columns":[{"name":"age","kind":"number"}]}""", "run.conf");
        foreach ((string one, string other) in new[] { ("0", "1"), ("no", "yes"), ("FALSE", "TRUE") })
        {
            string path = _directory.Write("a.csv", Plain.Replace(",no\n", $",{one}\n", StringComparison.Ordinal).Replace(",yes\n", $",{other}\n", StringComparison.Ordinal));
            Assert.Equal([0, 1, 0, 1], Table.Open(path, new TableOptions { Label = "sick" }).Read(written).Examples.Labels.ToArray());
        }
    }

    [Fact]
    public void An_index_of_the_rows_is_passed_over_and_said()
    {
        TableProfile profile = Table.Open(_directory.Write("a.csv", ",age,sick\n0,30,no\n1,61,yes\n2,33,no\n3,64,yes\n"), new TableOptions { Label = "sick" }).Profile;
        Assert.Equal(["age", "sick"], profile.Columns.Select(column => column.Name));
        Assert.Contains("skipped as a row index", Assert.Single(profile.Notes), StringComparison.Ordinal);
        Assert.Empty(Table.Open(_directory.Write("b.csv", Plain), new TableOptions { Label = "sick" }).Profile.Notes);
    }

    [Fact]
    public void Rows_without_a_label_are_read_for_predictions()
    {
        Schema schema = SchemaFit.Of(Table.Open(_directory.Write("a.csv", Plain), new TableOptions { Label = "sick" }).Profile, new TableOptions { Label = "sick" });
        float[] expected = Read(_directory.File("a.csv")).Examples.Features.ToArray();
        TableRows without = Table.Open(_directory.Write("b.csv", "ward,temp,age\na,36.5,30\n"), new TableOptions { Label = "sick" }).Read(schema, needsLabel: false);
        TableRows some = Table.Open(_directory.Write("c.csv", "ward,temp,age,sick\na,36.5,30,\nb,39.1,61,yes\n"), new TableOptions { Label = "sick" }).Read(schema, needsLabel: false);

        Assert.Equal(expected[..5], without.Examples.Features.ToArray());
        Assert.Equal([false], without.HasLabel);
        Assert.Equal([false, true], some.HasLabel);
        Assert.Equal([0, 1], some.Examples.Labels.ToArray());
    }

    [Fact]
    public void Keys_say_whose_each_row_is()
    {
        var options = new TableOptions { Label = "sick", Key = "Ward" };
        Table table = Table.Open(_directory.Write("a.csv", Plain), options);
        TableRows rows = table.Read(SchemaFit.Of(table.Profile, options));

        Assert.Equal(["a", "b", "a", "c"], rows.Keys);
        Assert.Equal(2, rows.Examples.FeatureCount);
    }

    [Fact]
    public void Rows_that_were_kept_are_those_of_the_file()
    {
        string path = _directory.Write("a.csv", "a,b,c,y\n1,x,2024-01-02,p\n,y,2024-01-03,q\n3,,2024-01-04,\n4.5,X,,p\n-2,z,2024-02-01,q\n");
        foreach (string label in new[] { "y", "b" })
        {
            var options = new TableOptions { Label = label };
            Schema schema = SchemaFit.Of(Table.Open(path, options).Profile, options);
            TableRows expected = Table.Open(path, options).Read(schema), found = Table.Open(path, options, isReadNext: true).Read(schema);

            Assert.Equal(expected.Examples.Features.ToArray(), found.Examples.Features.ToArray());
            Assert.Equal(expected.Examples.Labels.ToArray(), found.Examples.Labels.ToArray());
            Assert.Equal(expected.Lines, found.Lines);
            Assert.Equal((expected.Filled, expected.Unlabelled), (found.Filled, found.Unlabelled));
        }
    }

    [Fact]
    public void A_file_cut_or_changed_anywhere_is_read_or_refused_and_nothing_else()
    {
        byte[] whole = Encoding.UTF8.GetBytes("\"id\",length,colour,kind\r\nn1,1.5,\"r\"\"é\",rose\r\nn2,-2e1,blue,tulip\r\n");
        var random = new SeededRandom(23, 0, 0, RandomPurpose.World);
        int refused = 0;
        for (int trial = 0; trial < 600; trial++)
        {
            byte[] changed = trial < whole.Length ? whole[..trial] : [.. whole];
            if (trial >= whole.Length)
            {
                changed[random.NextInt(changed.Length)] = (byte)random.NextInt(256);
            }

            string path = _directory.Write("changed.csv", changed);
            refused += Record.Exception(() => Read(path, "kind")) switch
            {
                null => 0,
                MalformedInputException => 1,
                { } other => throw new InvalidOperationException($"trial {trial}", other),
            };
        }

        Assert.InRange(refused, 50, 550);
    }

    private static TableRows Read(string path, string label = "sick")
    {
        var options = new TableOptions { Label = label };
        Table table = Table.Open(path, options);
        return table.Read(SchemaFit.Of(table.Profile, options));
    }

    private void AssertSame(string path)
    {
        TableRows expected = Read(_directory.Write("plain.csv", Plain)), found = Read(path);
        Assert.Equal(expected.Examples.Features.ToArray(), found.Examples.Features.ToArray());
        Assert.Equal(expected.Examples.Labels.ToArray(), found.Examples.Labels.ToArray());
        Assert.Equal(5, found.Examples.FeatureCount);

        var options = new TableOptions { Label = "sick" };
        Table kept = Table.Open(path, options, isReadNext: true);
        Assert.Equal(found.Examples.Features.ToArray(), kept.Read(SchemaFit.Of(kept.Profile, options)).Examples.Features.ToArray());
    }
}
