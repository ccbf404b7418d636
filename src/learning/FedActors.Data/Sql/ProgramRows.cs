namespace FedActors.Data.Sql;

/// <summary>A table that a .NET program supplies. It takes the place of a query's result.</summary>
/// <param name="Name">The name of the table in messages.</param>
/// <param name="Write">Writes the header and the present rows.</param>
internal sealed record ProgramRows(string Name, Action<RowWriter, CancellationToken> Write)
{
    /// <summary>Whether the rows keep their order, as those of a file do. Otherwise their content decides the split.</summary>
    public bool HasLastingOrder { get; init; }

    /// <summary>Whether the copy for a run stays in memory. Otherwise it is an unlinked temporary file.</summary>
    public bool StaysInMemory { get; init; }

    /// <summary>What the elements of vectors stand for, if the program says so. Their columns are named by position.</summary>
    public IReadOnlyList<(string Vector, string[] Names)> Slots { get; init; } = [];

    /// <summary>Receives an exception of the program's code, which a run sees only as a table that cannot be read.</summary>
    public Action<Exception>? Failed { get; init; }

    /// <summary>Receives a warning about the values, if there is no node to log the table's notes.</summary>
    public Action<string>? Warned { get; init; }

    /// <summary>Ends the reading between two rows.</summary>
    public CancellationToken Cancellation { get; init; }

    /// <summary>Copies the rows, and returns the options adjusted to that copy.</summary>
    /// <exception cref="MalformedInputException">The program's code fails, or supplies no usable rows.</exception>
    public (SnapshotFile Rows, TableOptions Options) Read(TableOptions options)
    {
        SnapshotFile rows = StaysInMemory ? SnapshotFile.WriteInMemory(WriteTo) : SnapshotFile.Write(WriteTo);
        return (rows, options);

        void WriteTo(Stream file)
        {
            var writer = new RowWriter(file) { KeepsOffsets = true };
            StoredType[] types =
                WriteRows(writer) ?? throw new MalformedInputException(Name, "there are no rows; expected at least one.");
            options = SqlSource.AsWritten(options, types) with { Supplied = writer.Columns };
            if (SuppliedColumn.DescribeInfinities(writer.Columns, writer.Names) is { } warning)
            {
                Warned?.Invoke($"{Name}: {warning}. Replace them with a finite number, or with null.");
            }
        }
    }

    private StoredType[]? WriteRows(RowWriter writer)
    {
        try
        {
            Write(writer, Cancellation);
            return writer.Finish();
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            Failed?.Invoke(error);
            throw new MalformedInputException(
                Name, error is UnusableRowException ? error.Message : $"the program's code failed with {error.GetType().Name}.");
        }
    }
}
