namespace FedActors.Analyses.SiteModels;

/// <summary>
/// What a site remembers of a run's rows. It is kept apart from the model, whose file is handed to applications.
/// </summary>
/// <param name="Trained">The <see cref="ModelRows.Fingerprints"/> of the rows that a model may have learnt from.</param>
/// <param name="Unused">Those of the other rows.</param>
/// <param name="Columns">One for each of <see cref="ModelRows.ListColumns"/>.</param>
internal sealed record RowRecord(ulong[] Trained, ulong[] Unused, ColumnDrift[] Columns)
{
    public static byte[] Write(ModelRows rows, int[] training)
    {
        ulong[] trained = Array.ConvertAll(training, row => rows.Fingerprints[row]);
        var record = new RowRecord(
            trained, [.. rows.Fingerprints.Except(trained)],
            [.. rows.ListColumns().Select(each => ColumnDrift.Measure(each.Column, each.Values))]);
        return JsonSerializer.SerializeToUtf8Bytes(record, RowRecordJson.Default.RowRecord);
    }

    /// <summary>Returns null if the record is missing or damaged.</summary>
    public static RowRecord? Read(byte[]? json)
    {
        try
        {
            return json is null ? null : JsonSerializer.Deserialize(json, RowRecordJson.Default.RowRecord);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Compares each column but the dates, which must move.</summary>
    /// <param name="rows">The present rows, as the model of this record reads them.</param>
    public (int NewRows, (string Column, string Change)[] Changes) FindDrift(ModelRows rows, People people)
    {
        HashSet<ulong> known = [.. Trained, .. Unused];
        int[] all = [.. Enumerable.Range(0, rows.Fingerprints.Length)];
        int[] added = Array.FindAll(all, row => !known.Contains(rows.Fingerprints[row]));

        // In a table that has grown, the old rows would hide a change. Corrected or replaced rows are no random sample.
        int removed = known.Count - (all.Length - added.Length);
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
[JsonSerializable(typeof(RowRecord))]
internal sealed partial class RowRecordJson : JsonSerializerContext;
