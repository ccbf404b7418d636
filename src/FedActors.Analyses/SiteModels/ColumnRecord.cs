namespace FedActors.Analyses.SiteModels;

/// <summary>
/// What a site remembers of the columns that a run has read. It is kept apart from the model, whose file is handed to
/// applications.
/// </summary>
/// <param name="Columns">One for each of <see cref="ModelRows.ListColumns"/>.</param>
internal sealed record ColumnRecord(ColumnDrift[] Columns)
{
    public static byte[] Write(ModelRows rows)
    {
        var record = new ColumnRecord([.. rows.ListColumns().Select(each => ColumnDrift.Measure(each.Column, each.Values))]);
        return JsonSerializer.SerializeToUtf8Bytes(record, ColumnRecordJson.Default.ColumnRecord);
    }

    /// <summary>Returns null if the record is missing or damaged.</summary>
    public static ColumnRecord? Read(byte[]? json)
    {
        try
        {
            return json is null ? null : JsonSerializer.Deserialize(json, ColumnRecordJson.Default.ColumnRecord);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Compares each column but the dates, which must move.</summary>
    /// <param name="rows">The present rows, as the model of this record reads them.</param>
    /// <param name="isNew">For each row, whether the table has gained it since.</param>
    public (int NewRows, (string Column, string Change)[] Changes) FindDrift(ModelRows rows, People people, bool[] isNew)
    {
        int[] all = [.. Enumerable.Range(0, isNew.Length)];
        int[] added = Array.FindAll(all, row => isNew[row]);

        // In a table that has grown, the old rows would hide a change. Rows that replace others are no random sample.
        int removed = Math.Max(0, Columns.Max(column => column.Counts.Sum()) - (all.Length - added.Length));
        int[] later = 4 * removed < added.Length ? added : all;
        IEnumerable<(string, string)> changes =
            from each in rows.ListColumns().Zip(Columns)
            let column = each.First.Column
            where column.Kind != ColumnKind.Date
            let change =
                each.Second.FindChange(column, Array.ConvertAll(later, row => each.First.Values[row]), people.RowsTypical)
            where change is not null
            select (column.Name, change);
        return (added.Length, [.. changes]);
    }
}

[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true, NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals)]
[JsonSerializable(typeof(ColumnRecord))]
internal sealed partial class ColumnRecordJson : JsonSerializerContext;
