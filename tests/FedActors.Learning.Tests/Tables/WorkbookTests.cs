using System.IO.Compression;
using FedActors.Core;
using FedActors.Learning.Tables;
using FedActors.Learning.Tests.Datasets;

namespace FedActors.Learning.Tests.Tables;

/// <summary>Tables that are no text.</summary>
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
        Assert.Contains("the table is in the sheet \"Data\"; data.csv.sheet names another", profile.Notes);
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

        Assert.Contains("several tables: \"a.csv\", \"b.csv\". Unpack it, and name one of them", Refusal(("a.csv", "x,y\n1,2\n"), ("b.csv", "x,y\n1,2\n")));
        Assert.Contains("without a table; it holds \"a.pdf\", \"b.pdf\"", Refusal(("a.pdf", "x"), ("b.pdf", "x")));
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

    private static string Row(params object[] cells) => $"<row>{string.Concat(cells.Select(cell =>
        cell is decimal share ? FormattableString.Invariant($"<c s=\"1\"><v>{share}</v></c>")
        : cell is string text ? $"<c t=\"inlineStr\"><is><t>{text}</t></is></c>" : FormattableString.Invariant($"<c><v>{cell}</v></c>")))}</row>";

    /// <summary>The least that a workbook needs.</summary>
    private string Workbook(params (string Name, string Rows)[] sheets) => Workbook("", sheets);

    private string Workbook(string merged, params (string Name, string Rows)[] sheets)
    {
        const string Main = "http://schemas.openxmlformats.org/spreadsheetml/2006/main", Office = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
        const string Package = "http://schemas.openxmlformats.org/package/2006";
        string path = _directory.File("a.xlsx");
        using ZipArchive archive = ZipFile.Open(path, ZipArchiveMode.Create);
        void Write(string name, string text)
        {
            using var writer = new StreamWriter(archive.CreateEntry(name).Open());
            writer.Write(text);
        }

        Write("[Content_Types].xml", $"<Types xmlns=\"{Package}/content-types\"><Default Extension=\"rels\" ContentType=\"application/vnd.openxmlformats-package.relationships+xml\"/><Default Extension=\"xml\" ContentType=\"application/xml\"/></Types>");
        Write("_rels/.rels", $"<Relationships xmlns=\"{Package}/relationships\"><Relationship Id=\"r0\" Type=\"{Office}/officeDocument\" Target=\"xl/workbook.xml\"/></Relationships>");
        Write("xl/workbook.xml", $"<workbook xmlns=\"{Main}\" xmlns:r=\"{Office}\"><sheets>{string.Concat(sheets.Select((sheet, i) => $"<sheet name=\"{sheet.Name}\" sheetId=\"{i + 1}\" r:id=\"s{i}\"/>"))}</sheets></workbook>");
        Write("xl/_rels/workbook.xml.rels", $"<Relationships xmlns=\"{Package}/relationships\">{string.Concat(sheets.Select((_, i) => $"<Relationship Id=\"s{i}\" Type=\"{Office}/worksheet\" Target=\"worksheets/sheet{i}.xml\"/>"))}<Relationship Id=\"styles\" Type=\"{Office}/styles\" Target=\"styles.xml\"/></Relationships>");
        Write("xl/styles.xml", $"<styleSheet xmlns=\"{Main}\"><cellXfs count=\"2\"><xf numFmtId=\"0\"/><xf numFmtId=\"10\"/></cellXfs></styleSheet>");
        for (int i = 0; i < sheets.Length; i++)
        {
            Write($"xl/worksheets/sheet{i}.xml", $"<worksheet xmlns=\"{Main}\"><sheetData>{sheets[i].Rows}</sheetData>{merged}</worksheet>");
        }

        return path;
    }
}
