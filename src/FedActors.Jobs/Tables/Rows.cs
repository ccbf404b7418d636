using System.Data;
using System.Data.Common;
using System.Text.Json.Nodes;
using Microsoft.ML;

namespace FedActors;

/// <summary>
/// A site's table, supplied by the program. Each run reads it once. It passes the same agreement on columns, policy and log as
/// a file.
/// </summary>
public sealed class Rows
{
    private Rows(ProgramRows source) => Source = source;

    internal ProgramRows Source { get; }

    /// <summary>
    /// Uses objects, dictionaries, JSON objects or data rows. Each public property and field of an object is a column, unless it
    /// has <c>[NotMapped]</c> or <c>[NoColumn]</c>. <c>[Column]</c> and <c>[ColumnName]</c> rename it. Null and NaN are missing
    /// values.
    /// </summary>
    /// <param name="rows">
    /// A collection or a query. Its values must be numbers, text, Booleans, enums, dates, times or vectors of numbers.
    /// </param>
    /// <exception cref="InvalidJobException">The type has members that cannot be columns.</exception>
    public static Rows From<TRow>(IEnumerable<TRow> rows)
    {
        ArgumentNullException.ThrowIfNull(rows);
        bool isList = rows is IReadOnlyList<TRow> or JsonArray;
        return new Rows(Supply(ValidateType<TRow>(), () => rows) with { HasLastingOrder = isList });
    }

    /// <summary>Uses a JSON array of objects.</summary>
    public static Rows From(JsonElement rows) => From(JsonRows.Split(rows.Clone()));

    /// <summary>Uses the rows of a table, except deleted ones.</summary>
    public static Rows From(DataTable table)
    {
        ArgumentNullException.ThrowIfNull(table);
        return new Rows(Supply(nameof(DataTable), () => DatabaseRows.Read(table)) with { HasLastingOrder = true });
    }

    /// <summary>Uses the result of a database command.</summary>
    /// <param name="open">Is called for each run. FedActors disposes the reader.</param>
    public static Rows From(Func<DbDataReader> open)
    {
        ArgumentNullException.ThrowIfNull(open);
        return new Rows(new ProgramRows(nameof(DbDataReader), (table, cancellation) =>
        {
            using DbDataReader reader = open();
            TableWriter.Write(table, DatabaseRows.Read(reader), cancellation);
        }));
    }

    /// <summary>Uses an ML.NET table. A one-hot vector or a key becomes its category again.</summary>
    /// <exception cref="InvalidJobException">The table has columns of unsupported types.</exception>
    public static Rows From(IDataView view)
    {
        ArgumentNullException.ThrowIfNull(view);
        var rows = new DataViewRows(view);
        Refuse(rows.Validate());
        return new Rows(Supply(nameof(IDataView), rows.Read) with
        {
            HasLastingOrder = true,
            Slots = [.. rows.Layout.Members.Where(each => each is { IsOneHot: false, Slots: not [] })
                .Select(each => (each.Name, Array.ConvertAll(each.Slots, name => name ?? "")))],
        });
    }

    /// <summary>Returns the type's name in messages.</summary>
    /// <exception cref="InvalidJobException">The type has members that cannot be columns.</exception>
    internal static string ValidateType<TRow>()
    {
        Refuse(RowDescriber<TRow>.Declared is { } layout ? layout.Validate(layout.Members) : []);
        return RowValues.NameType(typeof(TRow));
    }

    private static ProgramRows Supply<TRow>(string name, Func<IEnumerable<TRow>> read) =>
        new(name, (table, cancellation) => TableWriter.Write(table, read(), cancellation));

    private static void Refuse(IEnumerable<string> causes)
    {
        if (causes.ToArray() is [_, ..] found)
        {
            throw new InvalidJobException(found);
        }
    }
}
