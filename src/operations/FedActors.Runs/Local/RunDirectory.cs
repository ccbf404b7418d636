namespace FedActors.Runs.Local;

/// <summary>
/// The output directory of a run. It holds the model under a fixed name and, unless <c>--store</c> is given, the run's store.
/// </summary>
internal sealed class RunDirectory
{
    private const string LockName = "lock", CentresName = "centres", ColumnsName = "columns.json", LedgersName = "ledgers";

    private RunDirectory(string path, StoreAddress.Sqlite store) => (Path, Store) = (path, store);

    public string Path { get; }

    public StoreAddress.Sqlite Store { get; }

    /// <summary>The number of rounds that the store held before this process opened it.</summary>
    public int CommittedRounds { get; private set; }

    /// <summary>What a resumed run began with; null for a new run.</summary>
    public EarlierStart? Earlier { get; private set; }

    public string ModelPath => System.IO.Path.Combine(Path, ModelFile.UsualName);

    /// <summary>Where the sites of a folder keep their ledgers for as long as the run can be resumed.</summary>
    public string LedgersPath => System.IO.Path.Combine(Path, LedgersName);

    private string ColumnsPath => System.IO.Path.Combine(Path, ColumnsName);

    /// <summary>Returns the run of this name that the directory's store has, or null.</summary>
    public static RegisteredRun? FindStored(InProcessOptions output, string name)
    {
        StoreAddress.Sqlite address = LocateStore(output, output.OutputDirectory ?? RunFolder.Choose(name));
        if (!File.Exists(address.DatabasePath))
        {
            return null;
        }

        using FederationStore store = StoreFactory.Open(address, new StoreOptions { ReadOnly = true });
        return store.Runs.Find(name);
    }

    /// <summary>
    /// Determines the output directory, and checks that an existing run in it is not resumed or overwritten by accident.
    /// </summary>
    public static RunDirectory Prepare(InProcessOptions output, string name)
    {
        string path = output.OutputDirectory ?? RunFolder.Choose(name);
        OutputPlace.RequireDirectory("--out", path);
        if (output.ReportDirectory is { } report)
        {
            OutputPlace.RequireApart("--report", report, "--out", path);
        }

        var directory = new RunDirectory(path, LocateStore(output, path));
        if (File.Exists(directory.Store.DatabasePath))
        {
            directory.InspectStore(output, name);
            return directory;
        }

        if (output.Resumes)
        {
            throw new UsageException($"--resume found no run in {directory.Store.Directory}: {directory.Store.DatabasePath} does "
                + $"not exist. Specify the run's directory with --out, or remove --resume to start {name} there.");
        }

        directory.RequireUnused();
        return directory;
    }

    public bool IsEmpty() => !ListEntries().Except([LedgersName]).Any();

    /// <summary>Deletes the directory if it holds nothing, not even ledgers.</summary>
    public void DeleteIfBare()
    {
        if (!ListEntries().Any())
        {
            Directory.Delete(Path);
        }
    }

    public void Delete() => Directory.Delete(Path, recursive: true);

    /// <param name="columns">The schema of the run's table, or null if it has no table.</param>
    public StoredRun Open(FederationOptions options, ModelShape? shape, Schema? columns, MessageSink messages) =>
        new(Store, options, shape, System.IO.Path.Combine(Path, CentresName), messages)
        {
            Begun = columns is null ? null : () => WriteColumns(columns),
        };

    /// <summary>
    /// Copies the run's last or best model atomically to <see cref="ModelPath"/>. Does nothing if no round is committed.
    /// </summary>
    /// <param name="rest">The untrained tensors to include in the model file, or null.</param>
    public void PublishModel(StoredRun run, Sha256Digest model, ModelCard card, ModelRest? rest)
    {
        if (card.Round is not > 0 || run.FindFile(model) is not { } stored)
        {
            return;
        }

        Directory.CreateDirectory(Path);
        if (rest is null)
        {
            card.CopyTo(stored, ModelPath);
            return;
        }

        rest.Join(TensorFile.Open(stored), card.ToNotes()).Save(ModelPath);
    }

    private static StoreAddress.Sqlite LocateStore(InProcessOptions output, string directory) =>
        output.Store is null ? new StoreAddress.Sqlite(directory) : ParseStore(output.Store);

    private static StoreAddress.Sqlite ParseStore(string text)
    {
        try
        {
            return StoreAddress.Parse(text, "--store") as StoreAddress.Sqlite
                ?? throw new UsageException(
                    $"--store names a PostgreSQL database; a single-process run needs a local store: use sqlite:DIRECTORY.");
        }
        catch (MalformedInputException error)
        {
            throw new UsageException(error.Message);
        }
    }

    /// <summary>Reads what an existing store holds of the run, and rejects a start that would overwrite a run.</summary>
    private void InspectStore(InProcessOptions output, string name)
    {
        using FederationStore store = StoreFactory.Open(Store, new StoreOptions { ReadOnly = true });
        bool isShared = output.Store is not null;
        CommittedRounds = store.LastEntry(name)?.Round.Value ?? 0;
        if (CommittedRounds > 0 && !output.Resumes)
        {
            string remedy = isShared
                ? "give this run another name with --set name=NAME"
                : "specify another directory with --out, or rename the run in its file (name = NAME)";
            throw new UsageException(
                $"{Store.Directory} contains the rounds of an earlier run {name}. Add --resume to continue it, or {remedy}.");
        }

        if (CommittedRounds > 0)
        {
            Earlier = EarlierStart.Read(store, name) with { Columns = ReadColumns() };
        }
        else if (isShared)
        {
            RequireUnused();
        }
        else if (store.JournalRuns() is [var other, ..])
        {
            throw new UsageException($"{Path} contains the rounds of run {other}, whose model this run would replace. Specify "
                + "another directory with --out.");
        }
    }

    private void WriteColumns(Schema columns)
    {
        Directory.CreateDirectory(Path);
        DurableFile.Replace(ColumnsPath, file => file.Write(Encoding.UTF8.GetBytes(SchemaJson.Write(columns))), isDurable: false);
    }

    private Schema? ReadColumns()
    {
        if (File.Exists(ColumnsPath))
        {
            return SchemaJson.Read(File.ReadAllText(ColumnsPath), ColumnsPath);
        }

        return File.Exists(ModelPath) ? ModelCard.Read(new WeightsFile(ModelPath).Notes, ModelPath).Schema : null;
    }

    private IEnumerable<string> ListEntries() => Directory.Exists(Path)
        ? Directory.EnumerateFileSystemEntries(Path).Select(entry => System.IO.Path.GetFileName(entry))
        : [];

    /// <summary>Rejects a directory that holds more than a run leaves behind before its first round.</summary>
    private void RequireUnused()
    {
        string[] own = [LockName, ColumnsName, LedgersName];
        if (ListEntries().Except(own).Order(StringComparer.Ordinal).FirstOrDefault() is { } foreign)
        {
            throw new UsageException(
                $"--out is {Path}, which contains {foreign} and is not this run's directory. Specify a new or empty directory.");
        }
    }
}
