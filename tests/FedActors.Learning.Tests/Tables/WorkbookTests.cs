using System.IO.Compression;
using FedActors.Core;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Columns;
using FedActors.Data.Tables.Options;
using FedActors.Data.Tables.Scanning;
using FedActors.Learning.Tests.Datasets;
using static FedActors.Learning.Tests.Tables.Workbooks;

namespace FedActors.Learning.Tests.Tables;

/// <summary>Tests tables in binary formats.</summary>
public sealed class WorkbookTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_workbook_is_read_from_its_first_or_a_named_sheet()
    {
        string path = Workbook(
            ("Notes", "<row><c t=\"inlineStr\"><is><t>nothing here</t></is></c></row>"),
            ("Patients", Row("age", "temp", "sick") + Row(30, 36.5, "no") + Row(61, 39.125, "yes") + Row(33, 1.234, "no")));
        var options = new TableOptions { Label = "sick", Sheet = "patients" };
        Table table = Table.Open(path, options);
        TableRows rows = table.ReadRaw(SchemaFit.Of(table.Profile, options));

        Assert.Equal([30, 36.5f, 61, 39.125f, 33, 1.234f], rows.Examples.Features.ToArray());
        Assert.Equal([0, 1, 0], rows.Examples.Labels.ToArray());
        Assert.Contains("the workbook has \"Notes\", \"Patients\"", Assert.Throws<MalformedInputException>(() => Table.Open(path, options with { Sheet = "Ward" })).Message);
    }

    [Fact]
    public void The_sheet_with_the_column_to_predict_is_found_behind_a_cover()
    {
        string path = Workbook(("Cover", Row("Report", 2024) + Row("made by", "ward 3")), ("Codes", Row("code", "word") + Row(1, "a")), ("Data", Row("age", "sick") + Row(30, "no") + Row(61, "yes")));
        TableProfile profile = Table.Open(path, new TableOptions { Label = "Sick" }).Profile;

        Assert.Equal(["age", "sick"], profile.Columns.Select(column => column.Name));
        Assert.Contains("the table is in the sheet \"Data\"; set data.csv.sheet to use another", profile.Notes);
    }

    [Fact]
    public void A_hidden_sheet_is_read_only_if_it_is_named()
    {
        string path = Workbook((Hidden, Row("old", "sick") + Row(1, "no") + Row(5, "yes")), ("Data", Row("age", "sick") + Row(30, "no") + Row(61, "yes")));
        string FirstColumn(TableOptions options) => Table.Open(path, options).Profile.Columns[0].Name;

        Assert.Equal("age", FirstColumn(new TableOptions { Label = "sick" }));
        Assert.Equal("age", FirstColumn(new TableOptions()));
        Assert.Equal("old", FirstColumn(new TableOptions { Sheet = Hidden }));
        Assert.Contains("only the hidden sheet", Assert.Throws<MalformedInputException>(() => FirstColumn(new TableOptions { Label = "old" })).Message);
    }

    [Fact]
    public void Without_the_label_the_sheet_with_the_wanted_columns_is_found()
    {
        string path = Workbook(("Cover", Row("Report", 2024) + Row("made by", "ward 3")), ("Data", Row("age", "ward") + Row(30, "a") + Row(61, "b")));

        Assert.Equal("age", Table.Open(path, new TableOptions { Label = "sick", Numeric = ["age"] }).Profile.Columns[0].Name);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("check this")]
    public void Cells_that_only_have_a_format_are_no_part_of_the_table(string? remark)
    {
        object?[] empty = new object?[20];
        string path = Workbook(("Data", Row(["Ward 3", .. empty]) + Row(["age", "sick", .. empty]) + Row([30, "no", .. empty, remark])
            + Row([61, "yes", .. empty]) + Row(empty)));
        Table table = Table.Open(path, new TableOptions { Label = "sick" });

        Assert.Equal([30f, 61f], table.ReadRaw(SchemaFit.Of(table.Profile, table.Options)).Examples.Features.ToArray());
    }

    [Fact]
    public void Numbers_that_Excel_shows_as_percentages_are_percentages()
    {
        string path = Workbook(("Rates", Row("rate", "y") + Row(0.0125m, "no") + Row(0.07m, "yes") + Row(0.03125m, "no")));
        ColumnProfile rate = Table.Open(path, new TableOptions { Label = "y" }).Profile.Columns[0];

        Assert.True(rate.IsPercent);
        Assert.Equal([0.0125, 0.03125, 0.07], rate.Quantiles.Select(value => Math.Round(value, 9)));
    }

    [Fact]
    public void What_is_merged_over_rows_belongs_to_each_of_them()
    {
        string path = Workbook(
            "<mergeCells count=\"3\"><mergeCell ref=\"A1:A2\"/><mergeCell ref=\"A3:A4\"/><mergeCell ref=\"A5:A6\"/></mergeCells>",
            ("Wards", Row("ward", "Vitals", "", "") + Row("", "pulse", "temp", "sick") + Row("a", 70, 36.5, "no") + Row("", 95, 39.5, "yes") + Row("b", 72, 36.6, "no") + Row("", 91, 39.1, "yes")));
        Table table = Table.Open(path, new TableOptions { Label = "sick" });

        Assert.Equal(["ward=a", "ward=b", "pulse", "temp"], SchemaFit.Of(table.Profile, table.Options).FeatureNames);
        Assert.Equal([2, 2], table.Profile.Columns[0].Categories.Select(ward => (int)ward.Count));
    }

    [Fact]
    public void The_one_table_in_an_archive_is_read_beside_what_is_none()
    {
        string path = Archive(("__MACOSX/._a.csv", "x"), ("README.txt", "Patients of ward 3"), ("export/", ""), ("export/a.csv", "age,sick\n30,no\n61,yes\n"), ("export/form.pdf", "x"));
        TableProfile profile = Table.Open(path, new TableOptions { Label = "sick" }).Profile;

        Assert.Equal(["age", "sick"], profile.Columns.Select(column => column.Name));
        Assert.Equal(["the table in the archive is export/a.csv"], profile.Notes);
    }

    [Fact]
    public void A_workbook_in_an_archive_or_compressed_is_read()
    {
        string workbook = Workbook(("Patients", Row("age", "sick") + Row(30, "no") + Row(61, "yes"))), zip = _directory.File("b.zip"), gzip = _directory.File("a.xlsx.gz");
        using (ZipArchive archive = ZipFile.Open(zip, ZipArchiveMode.Create))
        {
            archive.CreateEntryFromFile(workbook, "a.xlsx");
        }

        using (var compressed = new GZipStream(File.Create(gzip), CompressionLevel.Fastest))
        {
            compressed.Write(File.ReadAllBytes(workbook));
        }

        Assert.All([zip, gzip], path => Assert.Equal(45.5, Table.Open(path, new TableOptions { Label = "sick" }).Profile.Columns[0].Mean));
    }

    [Fact]
    public void An_archive_with_several_tables_or_none_is_refused_with_what_it_holds()
    {
        string Refusal(params (string Name, string Text)[] files) => Assert.Throws<MalformedInputException>(() => Table.Open(Archive(files), new TableOptions())).Message;

        Assert.Contains("several tables: \"a.csv\", \"b.csv\". Unpack it, and specify one of them", Refusal(("a.csv", "x,y\n1,2\n"), ("b.csv", "x,y\n1,2\n")));
        Assert.Contains("without a table; it contains \"a.pdf\", \"b.pdf\"", Refusal(("a.pdf", "x"), ("b.pdf", "x")));
        Assert.Contains("without a table.", Refusal());
        Assert.Contains("Save the table as CSV", Refusal(("mimetype", "application/vnd.oasis.opendocument.spreadsheet"), ("content.xml", "x")));
    }

    private string Archive(params (string Name, string Text)[] files)
    {
        string path = _directory.File($"{Guid.NewGuid():N}.zip");
        using ZipArchive archive = ZipFile.Open(path, ZipArchiveMode.Create);
        foreach ((string name, string text) in files)
        {
            using var writer = new StreamWriter(archive.CreateEntry(name).Open());
            writer.Write(text);
        }

        return path;
    }

    private string Workbook(params (string Name, string Rows)[] sheets) => Workbook("", sheets);

    private string Workbook(string merged, params (string Name, string Rows)[] sheets) => Workbooks.Write(_directory.File("a.xlsx"), merged, sheets);
}
