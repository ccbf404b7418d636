using System.Data.Common;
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
    /// Uses each public property and field as a column, unless it has <c>[NotMapped]</c>. <c>[Column]</c> renames it. Null and
    /// NaN are missing values.
    /// </summary>
    /// <param name="rows">A collection or a query. Its members must be numbers, text, Booleans, enums, dates or times.</param>
    /// <exception cref="InvalidJobException">The type has members that cannot be columns.</exception>
    public static Rows From<TRow>(IEnumerable<TRow> rows)
    {
        ArgumentNullException.ThrowIfNull(rows);
        var writer = new ObjectWriter<TRow>();
        return new Rows(new ProgramRows(ObjectColumn.NameType(typeof(TRow)), table => writer.Write(table, rows))
        {
            HasLastingOrder = rows is IReadOnlyList<TRow>,
        });
    }

    /// <summary>Uses the result of a database command. An array of numbers becomes one column for each element.</summary>
    /// <param name="open">Is called for each run. FedActors disposes the reader.</param>
    public static Rows From(Func<DbDataReader> open)
    {
        ArgumentNullException.ThrowIfNull(open);
        return new Rows(new ProgramRows(nameof(DbDataReader), table =>
        {
            using DbDataReader reader = open();
            DataReaderWriter.Write(table, reader);
        }));
    }

    /// <summary>
    /// Uses an ML.NET table. A one-hot vector becomes its category again, and any other vector of floats with a fixed size
    /// becomes one column for each element.
    /// </summary>
    /// <exception cref="InvalidJobException">The table has columns of other types than scalars and such vectors.</exception>
    public static Rows From(IDataView view)
    {
        ArgumentNullException.ThrowIfNull(view);
        var writer = new DataViewWriter(view);
        return new Rows(new ProgramRows(nameof(IDataView), writer.Write) { HasLastingOrder = true, Slots = writer.ListSlots() });
    }
}
