using System.IO.Compression;
using static System.FormattableString;

namespace FedActors.Learning.Tests.Tables;

/// <summary>Writes minimal Excel workbooks.</summary>
internal static class Workbooks
{
    /// <summary>A sheet of this name is hidden.</summary>
    public const string Hidden = "Hidden";

    // General, percent, date and time, time of day, duration.
    private static readonly int[] Formats = [0, 10, 22, 21, 46];

    /// <summary>Builds a row. A decimal value is formatted as a percentage, and null is an empty cell with a format.</summary>
    public static string Row(params object?[] cells) => $"<row>{string.Concat(cells.Select(cell => cell switch
    {
        null => "<c s=\"1\"/>",
        decimal share => Invariant($"<c s=\"1\"><v>{share}</v></c>"),
        DateTime moment => Invariant($"<c s=\"2\"><v>{moment.ToOADate()}</v></c>"),
        TimeOnly time => Invariant($"<c s=\"3\"><v>{time.ToTimeSpan().TotalDays}</v></c>"),
        TimeSpan duration => Invariant($"<c s=\"4\"><v>{duration.TotalDays}</v></c>"),
        bool truth => $"<c t=\"b\"><v>{(truth ? 1 : 0)}</v></c>",
        string text => $"<c t=\"inlineStr\"><is><t>{text}</t></is></c>",
        _ => Invariant($"<c><v>{cell}</v></c>"),
    }))}</row>";

    public static string Write(string path, string merged, params (string Name, string Rows)[] sheets)
    {
        const string Main = "http://schemas.openxmlformats.org/spreadsheetml/2006/main", Office = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
        const string Package = "http://schemas.openxmlformats.org/package/2006";
        using ZipArchive archive = ZipFile.Open(path, ZipArchiveMode.Create);
        void Write(string name, string text)
        {
            using var writer = new StreamWriter(archive.CreateEntry(name).Open());
            writer.Write(text);
        }

        Write("[Content_Types].xml", $"<Types xmlns=\"{Package}/content-types\"><Default Extension=\"rels\" ContentType=\"application/vnd.openxmlformats-package.relationships+xml\"/><Default Extension=\"xml\" ContentType=\"application/xml\"/></Types>");
        Write("_rels/.rels", $"<Relationships xmlns=\"{Package}/relationships\"><Relationship Id=\"r0\" Type=\"{Office}/officeDocument\" Target=\"xl/workbook.xml\"/></Relationships>");
        Write("xl/workbook.xml", $"<workbook xmlns=\"{Main}\" xmlns:r=\"{Office}\"><sheets>{string.Concat(sheets.Select((sheet, i) => $"<sheet name=\"{sheet.Name}\" sheetId=\"{i + 1}\" r:id=\"s{i}\"{(sheet.Name == Hidden ? " state=\"hidden\"" : "")}/>"))}</sheets></workbook>");
        Write("xl/_rels/workbook.xml.rels", $"<Relationships xmlns=\"{Package}/relationships\">{string.Concat(sheets.Select((_, i) => $"<Relationship Id=\"s{i}\" Type=\"{Office}/worksheet\" Target=\"worksheets/sheet{i}.xml\"/>"))}<Relationship Id=\"styles\" Type=\"{Office}/styles\" Target=\"styles.xml\"/></Relationships>");
        Write("xl/styles.xml", $"<styleSheet xmlns=\"{Main}\"><cellXfs count=\"5\">{string.Concat(Formats.Select(id => $"<xf numFmtId=\"{id}\"/>"))}</cellXfs></styleSheet>");
        for (int i = 0; i < sheets.Length; i++)
        {
            Write($"xl/worksheets/sheet{i}.xml", $"<worksheet xmlns=\"{Main}\"><sheetData>{sheets[i].Rows}</sheetData>{merged}</worksheet>");
        }

        return path;
    }
}
