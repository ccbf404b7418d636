using FedActors.Data.Schemas;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Options;
using FedActors.Learning.Tables;
using FedActors.Learning.Tests.Datasets;

namespace FedActors.Learning.Tests.Tables;

/// <summary>Tests the extra columns and special formats that pandas, R and spreadsheets write.</summary>
public sealed class ExportedTableTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(",x,y", "{0},{1},{2}")]
    [InlineData(",,x,y", "{2},{0},{1},{2}")]
    [InlineData(",Unnamed: 0,x,y", "{0},{0},{1},{2}")]
    [InlineData("index,x,y", "{0},{1},{2}")]
    [InlineData("\"X\",\"x 2\",\"y\"", "{0},{1},\"{2}\"")]
    [InlineData("...1,x,y", "{0},{1},{2}")]
    [InlineData("\"x\" \"y\"", "\"{0}\" {1} \"{2}\"")]
    [InlineData("\"x\" \"y\"", "\"{0}.1\" {1},0 \"{2}\"")]
    [InlineData("\"x\",\"y\"", "\"{0}\",{1},\"{2}\"")]
    [InlineData("x y", "{0} {1} {2}")]
    [InlineData("x\ty", "{0}\t{1}\t{2}")]
    [InlineData("x,y", "{0},{1}.0,{2}")]
    [InlineData("id\tx\ty", "P{0}\t{1}\t{2}\t")]
    public void The_index_of_shuffled_rows_is_no_feature(string header, string row)
    {
        int[] index = [.. Enumerable.Range(0, 20).Select(place => (place * 7 % 23) + 3)];
        Table table = Open(string.Join('\n', [header, .. index.Select(number => string.Format(null, row, number, number % 4, number < 14 ? "no" : "yes"))]));

        Assert.Equal(index.Select(number => (float)(number % 4)), table.ReadRaw(SchemaFit.Of(table.Profile, table.Options)).Examples.Features.ToArray());
    }

    [Fact]
    public void A_measurement_that_is_called_X_stays_a_feature()
    {
        Table table = Open("X,y\n" + string.Concat(Enumerable.Range(0, 20).Select(row => $"{row * 7 % 23}.5,{row % 2}\n")));

        Assert.Null(table.Profile.Columns[0].PassedOver);
    }

    [Fact]
    public void The_escaped_quotes_and_unquoted_timestamps_of_write_table_are_read()
    {
        Table table = Open("""
            "note" "at" "y"
            "4" "a 5\" nail" 2024-02-01 13:45:00 "no"
            "2" "C:\" 2024-02-02 "yes"
            "9" "say \"hi\"" NA "no"
            """);

        Assert.Equal(["4|a 5\" nail|2024-02-01 13:45:00|no", "2|C:\\|2024-02-02|yes", "9|say \"hi\"|NA|no"], table.EachRow().Select(row => string.Join('|', row.Texts())));
    }

    [Theory]
    [InlineData("yes no - no", "no yes", "counts as missing")]
    [InlineData("Ja Nein \u2013 .", "Ja Nein", "counts as missing")]
    [InlineData("benign malignant - benign", "- benign malignant", "has the class \"-\"")]
    [InlineData("yes no unknown no", "no unknown yes", "has the class \"unknown\"")]
    [InlineData("+ - ++ -", "+ ++ -", null)]
    public void A_dash_is_missing_beside_yes_and_no_and_a_class_with_a_warning_beside_other_words(string cells, string classes, string? note)
    {
        Table table = Open("x,y\n" + string.Concat(cells.Split(' ').Select((cell, row) => $"{row * row}.5,{cell}\n")));

        Assert.Equal(classes.Split(' '), SchemaFit.Of(table.Profile, table.Options).Label.Classes);
        Assert.Equal(note is null ? [] : [true], table.Profile.Notes.Select(said => said.Contains(note!, StringComparison.Ordinal)));
    }

    [Fact]
    public void A_stored_schema_that_has_a_dash_as_a_class_still_reads_its_rows()
    {
        var schema = new Schema { Columns = [new SchemaColumn("x", ColumnKind.Number)], Label = new SchemaLabel("y") { Classes = ["-", "no", "yes"] } };

        Assert.Equal([2, 0, 1], Open("x,y\n1.5,yes\n2.5,-\n7,no\n").Read(schema).Examples.Labels.ToArray());
    }

    [Theory]
    [InlineData(ColumnKind.Date, 19_700, 200, "45323 2024-02-03 45324.5", new[] { 19_754f, 19_756f, 19_755.5f })]
    [InlineData(ColumnKind.Date, -3000, 5000, "21916 25570", new[] { -3653f, 1f })]
    [InlineData(ColumnKind.Date, 0.4, 0.2, "0.5 0.25", new[] { 0.5f, 0.25f })]
    [InlineData(ColumnKind.Number, 45_000, 200, "2024-02-01 2024-02-03", new[] { 45_323f, 45_325f })]
    [InlineData(ColumnKind.Date, 19_700, 200, "19754 19800", null)]
    [InlineData(ColumnKind.Date, -3000, 5000, "1961 1975", null)]
    [InlineData(ColumnKind.Number, 60, 10, "2024-02-01 2024-02-03", null)]
    internal void Date_serials_of_Excel_are_read_only_if_they_fit_the_schema(ColumnKind kind, double mean, double deviation, string cells, float[]? expected)
    {
        var schema = new Schema { Columns = [new SchemaColumn("at", kind) { Mean = mean, Deviation = deviation }], Label = new SchemaLabel("y") };
        Table table = Open("at,z\n" + string.Concat(cells.Split(' ').Select(cell => $"{cell},1\n")));
        var encoder = new FeatureEncoder(table, schema, name => new KeyNotFoundException(name), (_, _, _) => false, isRaw: true);
        float[] feature = new float[1];

        Assert.Equal(expected ?? [], table.EachRow().Where(row => encoder.Encode(row, feature)).Select(_ => feature[0]));
        Assert.Equal(expected is null ? 0 : 1, encoder.Notes.Count());
    }

    private Table Open(string text) => Table.Open(_directory.Write("table.txt", text), new TableOptions { Label = "y" });
}
